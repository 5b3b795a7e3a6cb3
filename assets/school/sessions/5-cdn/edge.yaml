minutes: 6
lights: [visitor, cdn, nginx]
title: { en: A cache near the visitor, ar: نسخة قريبة من الزائر }
text:
  en: |
    A fast server cannot make up for distance. If a round trip to your data centre takes 100 ms, a page that needs five round trips takes half a second, even when Redis responds instantly.

    A **content delivery network (CDN)** shortens the distance. It runs caching servers, called **edges**, in many cities, and each visitor reaches one nearby. If the edge has a usable copy of the response, it sends that copy, which is a **hit**. Otherwise it has a **miss**: it asks your load balancer, the **origin**, and may store the response for the next visitor.

    ::picture hit-and-miss

    The browser has a cache too. It serves one person, so it is a **private cache**. An edge serves everybody, so it is a **shared cache**.

    You need no CDN account for this session, because nginx can act as an edge. This example starts a separate nginx in front of `app-1` and requests the logo three times. The option `-I` makes `curl` print the **headers**, the lines that describe a response.

    ::example first-edge

    The first request is a `MISS` and reaches the application. The other two are a `HIT`, and the application never sees them. A CDN therefore saves both the visitor's time and your servers' work.
  ar: |
    سرعة الخادم لا تعوّض بُعد المسافة. فإذا استغرقت رحلة الذهاب والعودة إلى مركز بياناتك 100 ms، احتاجت الصفحة التي تتطلب خمس رحلات إلى نصف ثانية، ولو ردّ Redis فورًا.

    تختصر **شبكة توصيل المحتوى (CDN)** هذه المسافة. فلها في مدن كثيرة خوادم تحفظ نسخًا من الردود، يسمّى الواحد منها **edge**، ويصل كل زائر إلى خادم قريب منه. إن كانت عند الخادم نسخة صالحة أرسلها، وهذا **hit**. وإلا فهو **miss**: يسأل الـ load balancer عندك، أي **المصدر** (origin)، وقد يحفظ الرد للزائر التالي.

    ::picture hit-and-miss

    وللمتصفح cache أيضًا، يخدم شخصًا واحدًا فهو **cache خاص**. أما خادم edge فيخدم الجميع، فهو **cache مشترك**.

    لا تحتاج في هذه الجلسة إلى حساب في شبكة CDN، لأن nginx يؤدي دور خادم edge. يشغّل المثال خادم nginx مستقلًا أمام `app-1` ويطلب الشعار ثلاث مرات. والخيار `-I` يجعل `curl` يطبع **الترويسات** (headers)، وهي الأسطر التي تصف الرد.

    ::example first-edge

    نتيجة الطلب الأول `MISS`، فيصل إلى التطبيق. ونتيجة الآخرين `HIT`، فلا يراهما التطبيق أصلًا. وهكذا توفّر الشبكة وقت الزائر وعمل خوادمك معًا.
mistake:
  en: Expecting a CDN to speed up everything. An order or a basket cannot be shared, so those requests still travel to the origin and wait for the database.
  ar: أن تتوقع من شبكة CDN تسريع كل شيء. طلب الشراء وسلة المشتريات لا يُشارَكان بين الزوار، فتظل طلباتهما تصل إلى المصدر وتنتظر قاعدة البيانات.
slides:
  - picture: hit-and-miss
    say:
      en: A fast server cannot make up for distance. A **CDN** keeps copies on **edges** near the visitors, and asks your **origin** only after a miss.
      ar: سرعة الخادم لا تعوّض المسافة. تحفظ شبكة **CDN** نسخًا على خوادم **edge** قرب الزوار، ولا تسأل **المصدر** إلا عند miss.
  - example: first-edge
    title: { en: nginx as an edge, ar: nginx في دور edge }
    say:
      en: We request the logo three times. How many requests reach the application?
      ar: نطلب الشعار ثلاث مرات. كم طلبًا يصل إلى التطبيق؟
notes:
  en: Before you run the example, ask how many of the three requests reach the application. One does. Then ask what the first visitor in another city gets. A miss, because each edge has its own cache.
  ar: قبل تشغيل المثال اسأل كم طلبًا من الثلاثة يصل إلى التطبيق. يصل واحد. ثم اسأل ماذا يحدث لأول زائر من مدينة أخرى. نتيجته miss، لأن لكل خادم edge نسخه الخاصة.
pictures:
  hit-and-miss:
    caption:
      en: Only the first request travels to the origin.
      ar: الطلب الأول وحده يصل إلى المصدر.
    sequence:
      actors: { v: { en: Visitors, ar: الزوار }, e: edge, o: { en: Origin, ar: المصدر } }
      steps:
        - { from: v, to: e, say: GET /logo.svg }
        - { from: e, to: o, say: MISS, tone: warn }
        - { from: o, to: e, say: 200 OK, dashed: true }
        - { at: e, say: { en: stores a copy, ar: يحفظ نسخة } }
        - { from: e, to: v, say: 200 OK, dashed: true }
        - { from: v, to: e, say: GET /logo.svg }
        - { from: e, to: v, say: HIT, dashed: true, tone: good }
examples:
  first-edge:
    nginx: |
      proxy_cache_path cache keys_zone=edge:1m;
      server {
        listen {{listen}};
        location / {
          proxy_pass http://{{app-1}};
          proxy_cache edge;
          proxy_cache_valid 200 10m;
          add_header X-Cache-Status $upstream_cache_status;
        }
      }
    then: |
      for i in 1 2 3; do
        curl -sI http://{{listen}}/images/logo.svg | grep -i x-cache-status
      done
    expect: ['MISS\s+.*HIT\s+.*HIT']
