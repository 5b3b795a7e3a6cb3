minutes: 8
lights: [cdn, nginx, apps]
title: { en: The way in, ar: طريق الدخول }
text:
  en: |
    A request first reaches the **CDN** (content delivery network), a service such as Cloudflare that runs servers in hundreds of cities. It keeps copies of images, scripts and other files that are the same for everybody, and delivers them from a place near the visitor. Only what it does not have reaches your own servers. Session 5 shows how to control it.

    The **load balancer** is the single public address of those servers. Ours is nginx. It runs none of the shop's code. It hands each request to an application server, and skips a server that does not respond.

    The **application servers** run the code of the shop. They are **stateless**, which means that they keep nothing that a later request depends on. Any of them can therefore serve any visitor, and you add capacity by starting another one.

    ::picture balancer

    By default nginx takes the servers in turn, which is called **round robin**. That works well while all requests are about equally expensive. If some take ten seconds, they can pile up on one server, which still gets its turn. With `least_conn`, nginx picks the server with the fewest requests in progress.

    The example starts a small nginx with this configuration, and sends it six requests. `upstream` names a group of servers, and `proxy_pass` forwards requests to that group.

    ::example balance

    The client used one address, yet different servers responded. No server is busy here, so nginx falls back on taking them in turn.
  ar: |
    يصل الطلب أولًا إلى الـ **CDN**، أي شبكة توصيل المحتوى، وهي خدمة مثل Cloudflare لها خوادم في مئات المدن. تحفظ نسخًا من الصور والسكربتات وغيرها من الملفات التي لا تختلف من زائر إلى آخر، وتقدّمها من مكان قريب من الزائر. ولا يصل إلى خوادمك إلا ما ليس عندها. وتشرح الجلسة 5 كيف تتحكم فيها.

    الـ **load balancer** هو العنوان العام الوحيد لخوادمك، وهو عندنا nginx. لا يشغّل شيئًا من كود المتجر، بل يسلّم كل طلب إلى أحد خوادم التطبيق، ويتخطى الخادم الذي لا يستجيب.

    تشغّل **خوادم التطبيق** كود المتجر. وهي **عديمة الحالة** (stateless)، أي أنها لا تحتفظ بشيء يعتمد عليه طلب لاحق. لذلك يستطيع أي منها أن يخدم أي زائر، ويكفي لزيادة السعة أن تشغّل خادمًا آخر.

    ::picture balancer

    يوزّع nginx الطلبات افتراضيًا بالتناوب، وتسمّى هذه الطريقة **round robin**. وهي مناسبة ما دامت كلفة الطلبات متقاربة. أما إذا استغرق بعضها عشر ثوانٍ فقد تتكدس على خادم واحد، ويبقى مع ذلك يتلقى نصيبه. ومع `least_conn` يختار nginx الخادم الذي لديه أقل عدد من الطلبات الجارية.

    يشغّل المثال خادم nginx صغيرًا بهذه الإعدادات، ويرسل إليه ستة طلبات. تعرّف `upstream` مجموعة من الخوادم، وتمرّر `proxy_pass` الطلبات إليها.

    ::example balance

    استخدم العميل عنوانًا واحدًا، وجاءت الردود من خوادم مختلفة. ولأن الخوادم كلها غير مشغولة هنا، يعود nginx إلى التناوب بينها.
mistake:
  en: |
    Running four application servers behind one load balancer and calling the result redundant. The load balancer is then a **single point of failure**: one part whose loss stops everything. In production, run two behind one address, or use a managed one.
  ar: |
    تشغيل أربعة خوادم تطبيق خلف load balancer واحد والظن أن لكل جزء بديلًا. فالـ load balancer عندئذ **نقطة فشل وحيدة**، أي جزء يتوقف كل شيء بتوقفه. شغّل في الإنتاج اثنين خلف عنوان واحد، أو استخدم خدمة مُدارة.
slides:
  - picture: balancer
    say:
      en: The **load balancer** is the one public address. Application servers are **stateless**, so any of them can serve any visitor.
      ar: الـ **load balancer** هو العنوان العام الوحيد. وخوادم التطبيق **عديمة الحالة**، فأيٌّ منها يخدم أي زائر.
  - example: balance
    title: { en: 'One address, several servers', ar: عنوان واحد وعدة خوادم }
    say:
      en: '`upstream` names a group of servers, and `proxy_pass` forwards to it. Who answers six requests?'
      ar: يسمّي `upstream` مجموعة خوادم، ويمرّر `proxy_pass` الطلبات إليها. من يرد على ستة طلبات؟
notes:
  en: |
    Run the example, then compare the two methods with the checkouts of a supermarket: would you go to the next one in turn, or to the shortest queue? Ask which part of the lab runs only once. It is nginx.
  ar: |
    نفّذ المثال، ثم قارن الطريقتين بصناديق الدفع في السوق: هل تذهب إلى الصندوق التالي بالترتيب أم إلى أقصر طابور؟ واسأل: أي جزء في المختبر لا يعمل منه إلا واحد؟ إنه nginx.
pictures:
  balancer:
    caption:
      { en: The next request goes to the server that is least busy., ar: يذهب الطلب التالي إلى أقل الخوادم انشغالًا. }
    boxes:
      rows:
        - { lb: nginx }
        - a: { say: { en: 'app-1: 7 requests', ar: 'app-1: سبعة طلبات' }, tone: warn }
          b: { say: { en: 'app-2: 1 request', ar: 'app-2: طلب واحد' }, tone: good }
          c: { say: { en: 'app-3: down', ar: 'app-3: متوقف' }, tone: bad }
      arrows:
        - { from: lb, to: b, say: { en: next request, ar: الطلب التالي } }
examples:
  balance:
    nginx: |
      upstream shop {
          least_conn;
          server {{app-1}};
          server {{app-2}};
          server {{app-3}};
      }
      server {
          listen {{listen}};
          location / { proxy_pass http://shop; }
      }
    then: |
      for request in 1 2 3 4 5 6; do
        curl -si http://{{listen}}/api/products/product-00042 | grep -i x-served-by
      done
    expect: [app-1, app-2, app-3]
