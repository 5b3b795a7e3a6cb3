minutes: 7
lights: [nginx, apps]
title: { en: What happens when you just stop a server, ar: ماذا يحدث إذا أوقفت الخادم مباشرة }
text:
  en: |
    A server under load always has requests **in flight**, which it has received and not yet answered. If you stop the process, their connections break. nginx then has to decide whether to try the next server.

    It retries a request that is **idempotent**, meaning that doing it twice has the same effect as doing it once. Reading a product with `GET` is idempotent. Placing an order with `POST` is not: the first server may have saved the order just before it died, and a retry would charge the customer twice. By default, nginx never retries a `POST` that it has already sent.

    ::picture lost-post

    In the example, the first server of the `upstream` block accepts each request and then closes the connection, as a dying process would. The lab's `app-1` is the second choice.

    ::example retry

    The `GET` was tried on two servers and succeeded, so its visitor noticed nothing. The `POST` was tried on one and ended with `502 Bad Gateway`. This is why a careless deployment looks fine when you click through the shop, and still fails for the customers who are paying at that moment.
  ar: |
    لدى الخادم الواقع تحت الحمل دائمًا **طلبات جارية** (in flight)، أي طلبات استلمها ولم يردّ عليها بعد. فإن أوقفت العملية انقطعت اتصالاتها، وصار على nginx أن يقرر هل يجرّب الخادم التالي.

    يعيد nginx الطلب إذا كان **آمن التكرار** (idempotent)، أي أن أثر تنفيذه مرتين كأثر تنفيذه مرة. قراءة منتج بطلب `GET` آمنة التكرار. أما الشراء بطلب `POST` فليس كذلك، إذ ربما حفظ الخادم الأول الطلب قبيل توقفه، فتؤدي الإعادة إلى الخصم من الزبون مرتين. ولذلك لا يعيد nginx افتراضيًا طلب `POST` سبق أن أرسله.

    ::picture lost-post

    في المثال يقبل الخادم الأول في كتلة `upstream` كل طلب ثم يغلق الاتصال، كما تفعل عملية تتوقف فجأة. والخيار الثاني هو `app-1` في المختبر.

    ::example retry

    جُرّب طلب `GET` على خادمين فنجح، ولم يلاحظ زائره شيئًا. وجُرّب طلب `POST` على خادم واحد فانتهى بالخطأ `502 Bad Gateway`. ولهذا يبدو النشر المتسرّع سليمًا حين تتصفح المتجر، وهو يفشل مع الزبائن الذين يدفعون في تلك اللحظة.
mistake:
  en: Adding `non_idempotent` to `proxy_next_upstream` to hide these errors. That trades a visible error for duplicate orders, unless the application recognizes a repeated request.
  ar: إضافة `non_idempotent` إلى `proxy_next_upstream` لإخفاء هذه الأخطاء. فتستبدل بخطأ ظاهر طلباتِ شراء مكررة، إلا إذا كان التطبيق يتعرف على الطلب المعاد.
slides:
  - picture: lost-post
    say:
      en: Requests **in flight** break. nginx retries a `GET`, but not a `POST`, which might charge the customer twice.
      ar: تنقطع **الطلبات الجارية**. يعيد nginx طلب `GET`، ولا يعيد `POST` لأنه قد يخصم المبلغ مرتين.
  - example: retry
    title: { en: 'Browsing works, and paying fails', ar: ينجح التصفح ويفشل الدفع }
    say:
      en: A careless deployment looks fine when you click through the shop. It fails for the customers who are paying.
      ar: يبدو النشر المتسرع سليمًا حين تتصفح المتجر. لكنه يفشل عند الزبائن الذين يدفعون.
notes:
  en: Many deployment scripts begin by stopping the process. Ask what the customer who got the 502 knows about the order. Nothing, because it may or may not have been saved.
  ar: تبدأ سكربتات نشر كثيرة بإيقاف العملية. اسأل ماذا يعرف الزبون الذي تلقى الخطأ 502 عن طلبه. لا شيء، فربما حُفظ وربما لم يُحفظ.
pictures:
  lost-post:
    caption:
      en: nginx cannot know whether the order was saved, so it reports an error.
      ar: لا يعرف nginx هل حُفظ طلب الشراء، فيبلّغ عن خطأ.
    sequence:
      actors: { v: { en: Customer, ar: الزبون }, n: nginx, a: app-1, m: MongoDB }
      steps:
        - { from: v, to: n, say: POST /api/orders }
        - { from: n, to: a, say: POST /api/orders }
        - { from: a, to: m, say: insertOne }
        - { at: a, say: { en: is stopped, ar: يُوقَف }, tone: bad }
        - { from: n, to: v, say: 502 Bad Gateway, dashed: true, tone: bad }
examples:
  retry:
    nginx: |
      upstream shop {
        server {{listen}} max_fails=0;
        server {{app-1}} backup;
      }
      server {
        listen {{listen}};
        location / {
          proxy_pass http://shop;
          add_header X-Tried $upstream_addr always;
        }
      }
      # The dying server: 444 closes the connection without a response.
      server { listen {{listen}}; server_name shop; return 444; }
    then: |
      echo GET
      curl -si http://{{listen}}/api/products/product-00001 | grep -E '^(HTTP|X-Tried)'
      echo POST
      curl -si -X POST http://{{listen}}/api/orders | grep -E '^(HTTP|X-Tried)'
    expect: ['^GET\nHTTP/1.1 200 OK\nX-Tried: \S+, \S+$', '^POST\nHTTP/1.1 502 .*\nX-Tried: \S+$']
