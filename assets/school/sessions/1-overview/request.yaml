minutes: 7
lights: [visitor, cdn, nginx, apps]
title: { en: A request and its response, ar: الطلب وردّه }
text:
  en: |
    This course follows one online shop. When a visitor opens a product, the browser sends a **request** and waits for the **response**. A **server** is a program that waits for requests and answers them, and a **client** is any program that sends them. A client finds a server by its address, which consists of a host and a **port**: in `127.0.0.1:8080`, the host is your own machine and the port is 8080.

    One server could run the whole shop, but it would have two weaknesses. It can do only so much work, and when it stops, the shop stops with it. The platform therefore divides the work among five kinds of servers, and runs most kinds more than once.

    ::picture platform

    Except for the CDN, all of them run on your machine as the **class lab**. They are real programs, and you may break any of them. Start the lab under **School**, in the tab **Class lab**, with the shape `platform`. You can then run the examples of the lessons with their button.

    The first example uses `curl`, a client for the terminal, to ask for a product as a browser would.

    ::example first-request

    The first line holds the **status code**. 200 means success, a code from 400 means that the request was wrong, and a code from 500 means that the server failed. The next lines are **headers**, which describe the response: `x-served-by` names the server that produced it. The last line is the beginning of the product itself, written in JSON, a text format of names and values.
  ar: |
    تتابع هذه الدورة متجرًا إلكترونيًا واحدًا. حين يفتح الزائر صفحة منتج يرسل المتصفح **طلبًا** وينتظر **الرد**. و**الخادم** برنامج ينتظر الطلبات ويرد عليها، و**العميل** أي برنامج يرسلها. ويصل العميل إلى الخادم بعنوانه، وهو مضيف و**منفذ**: ففي العنوان `127.0.0.1:8080` المضيف هو جهازك، والمنفذ هو 8080.

    يستطيع خادم واحد أن يشغّل المتجر كله، لكن فيه عندئذ نقطتي ضعف: طاقته محدودة، وإذا توقف توقف المتجر معه. لذلك تقسم المنصة العمل على خمسة أنواع من الخوادم، وتشغّل من معظم الأنواع أكثر من خادم.

    ::picture platform

    تعمل هذه الخوادم كلها على جهازك، ما عدا الـ CDN، ونسمّيها **مختبر الصف**. وهي برامج حقيقية، ولك أن تعطّل أيًا منها. شغّل المختبر من **المدرسة**، في تبويب **مختبر الصف**، بالشكل `platform`. وبعدها تستطيع تنفيذ أمثلة الدروس بزر واحد.

    يستخدم المثال الأول `curl`، وهو عميل يعمل في الطرفية، ليطلب منتجًا كما يطلبه المتصفح.

    ::example first-request

    في السطر الأول **رمز الحالة**. الرمز 200 يعني النجاح، والرموز من 400 تعني أن الطلب خاطئ، والرموز من 500 تعني أن الخادم أخفق. والأسطر التالية **ترويسات** تصف الرد، ومنها `x-served-by` التي تسمّي الخادم الذي أنتجه. والسطر الأخير بداية المنتج نفسه، مكتوبًا بصيغة JSON، وهي صيغة نصية من أسماء وقيم.
mistake:
  en: |
    Confusing a server with a machine. In the lab, fourteen servers share one machine and differ only in their ports. In production they must run on different machines, or one power cut stops them all.
  ar: |
    الخلط بين الخادم والجهاز. في المختبر يتشارك أربعة عشر خادمًا جهازًا واحدًا ولا تختلف إلا بمنافذها. أما في الإنتاج فيجب أن تعمل على أجهزة مختلفة، وإلا أوقفها كلها انقطاع واحد للكهرباء.
slides:
  - picture: platform
    say:
      en: One server can do only so much, and when it stops, the shop stops. So five kinds of servers share the work.
      ar: للخادم الواحد طاقة محدودة، وإذا توقف توقف المتجر. لذلك تتقاسم العمل خمسة أنواع من الخوادم.
  - lab: platform
    title: { en: Your class lab, ar: مختبر الصف عندك }
    say:
      en: Except for the CDN, all of these run on your machine. They are real programs, and you may break any of them.
      ar: كل هذه الخوادم تعمل على جهازك، ما عدا CDN. وهي برامج حقيقية، ولك أن تعطّل أيًّا منها.
  - example: first-request
    title: { en: Ask as a browser would, ar: اطلب كما يطلب المتصفح }
    say:
      en: A response has a **status code**, **headers** and a body. 200 means success, 4xx a wrong request, and 5xx a failed server.
      ar: للرد **رمز حالة** و**ترويسات** ومحتوى. الرمز 200 نجاح، و4xx خطأ في الطلب، و5xx فشل في الخادم.
notes:
  en: |
    Have everybody start the lab now, because it builds while you talk. Run the example twice and point at the header that names the server. Ask: does the visitor know which server answered? No. The visitor knows only one address, which is why we can replace the servers behind it.
  ar: |
    اطلب من الجميع تشغيل المختبر الآن ليُبنى وأنت تتحدث. نفّذ المثال مرتين وأشر إلى الترويسة التي تسمّي الخادم. اسأل: هل يعرف الزائر أي خادم ردّ عليه؟ لا، فهو لا يعرف إلا عنوانًا واحدًا، ولهذا نستطيع تبديل الخوادم التي خلفه.
pictures:
  platform:
    caption:
      {
        en: 'A request travels from the top down, and only as far as it has to.',
        ar: ينزل الطلب من الأعلى إلى الأسفل، ولا يتجاوز أول من يستطيع الرد عليه.,
      }
    boxes:
      rows:
        - { visitor: { en: Visitor, ar: الزائر } }
        - { cdn: CDN }
        - { lb: { en: Load balancer, ar: الـ load balancer } }
        - { apps: { en: '4 application servers', ar: '4 خوادم تطبيق' } }
        - {
            redis: { en: 'Redis: 6 nodes', ar: ست عقد Redis },
            mongo: { en: 'MongoDB: 3 members', ar: ثلاثة أعضاء MongoDB },
          }
      arrows:
        - { from: visitor, to: cdn }
        - { from: cdn, to: lb }
        - { from: lb, to: apps }
        - { from: apps, to: redis }
        - { from: apps, to: mongo }
examples:
  first-request:
    shell: |
      curl -si http://{{nginx}}/api/products/product-00042 |
        grep -iE '^(HTTP|content-type|x-served-by|[{])' | cut -c 1-85
    expect: ['^HTTP/1.1 200', '^x-served-by: app-\d', '"productId":"product-00042"']
