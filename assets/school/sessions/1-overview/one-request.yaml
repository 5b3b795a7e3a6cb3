minutes: 8
lights: [nginx, apps, redis-primaries, mongo-primary]
title: { en: Follow one request, ar: تتبّع طلبًا واحدًا }
text:
  en: |
    Now follow a request for a product that nobody has asked for yet. At each stop, the cheapest source is tried first.

    1. The CDN has no copy, and passes the request on.
    2. The load balancer picks an application server.
    3. That server looks in its own memory, the first level of the cache, called **L1**.
    4. It then asks Redis, the second level, called **L2**.
    5. Finally it queries MongoDB.
    6. On the way back it stores the result in Redis and in its own memory, and responds.

    Finding a copy is a **hit**, and not finding one is a **miss**. The first visitor pays for the whole way, and those who follow get a hit.

    ::picture way

    The shop names the level that answered in the header `x-cache-level`. The example first sets the price of a product, which makes the shop delete its copies. It then asks one application server twice, and another one once.

    ::example three-levels

    The first response came from the `database`. The second came from `l1`, because that server now has the product in its memory. The other server had never seen the product, but found it in Redis, so it reports `l2`. Three requests cost the database one load.

    A write takes a different way. An order changes data, so no cache can answer it: it always goes to the primary of MongoDB.
  ar: |
    تتبّع الآن طلبًا لمنتج لم يطلبه أحد بعد. يُجرَّب في كل محطة المصدر الأرخص أولًا.

    1. لا تجد الـ CDN نسخة، فتمرّر الطلب.
    2. يختار الـ load balancer خادم تطبيق.
    3. يبحث هذا الخادم في ذاكرته، وهي المستوى الأول من الـ cache، واسمه **L1**.
    4. ثم يسأل Redis، وهو المستوى الثاني، واسمه **L2**.
    5. وأخيرًا يستعلم من MongoDB.
    6. وفي طريق العودة يحفظ النتيجة في Redis وفي ذاكرته، ثم يرد.

    العثور على نسخة اسمه **hit**، وعدم العثور عليها اسمه **miss**. يتحمل الزائر الأول كلفة الطريق كله، ويجد من بعده النسخة جاهزة.

    ::picture way

    يذكر المتجر المستوى الذي جاء منه الرد في الترويسة `x-cache-level`. يبدأ المثال بضبط سعر منتج، فيحذف المتجر نسخه. ثم يسأل أحد خوادم التطبيق مرتين، ويسأل خادمًا آخر مرة واحدة.

    ::example three-levels

    جاء الرد الأول من قاعدة البيانات (`database`). وجاء الثاني من `l1`، لأن المنتج صار في ذاكرة ذلك الخادم. أما الخادم الآخر فلم يرَ المنتج من قبل، لكنه وجده في Redis، فذكر `l2`. وهكذا كلّفت ثلاثة طلبات قاعدة البيانات تحميلًا واحدًا.

    وللكتابة طريق آخر. فطلب الشراء يغيّر البيانات، ولا يستطيع أي cache أن يرد عليه، فيذهب دائمًا إلى عضو primary في MongoDB.
mistake:
  en: |
    Testing a page by reloading it, and concluding that it is fast. Every request after the first is a hit. The visitors who miss the cache may wait a hundred times as long.
  ar: |
    اختبار صفحة بإعادة تحميلها ثم الحكم بأنها سريعة. كل طلب بعد الأول هو hit، أما الزائر الذي لا يجد نسخة فقد ينتظر مئة ضعف.
slides:
  - picture: way
    say:
      en: "The cheapest source is tried first: the server's memory (**L1**), Redis (**L2**), then MongoDB. Finding a copy is a **hit**; finding none, a **miss**."
      ar: 'يُجرَّب الأرخص أولًا: ذاكرة الخادم (**L1**)، ثم Redis (**L2**)، ثم MongoDB. وجود النسخة **hit**، وغيابها **miss**.'
  - example: three-levels
    title: { en: 'Three requests, one load', ar: ثلاثة طلبات وتحميل واحد }
    say:
      en: We ask one server twice, and another one once. Which level answers each time?
      ar: نسأل خادمًا مرتين، وخادمًا آخر مرة. أي مستوى يجيب في كل مرة؟
notes:
  en: |
    Let four trainees play nginx, an application server, Redis and MongoDB. Pass a slip of paper through them twice, and count the hands that it passes. Before you run the example, ask which level will answer the third request. It is L2, because each server has its own L1. If all three say "database", Caching is switched off in the Shop tab.
  ar: |
    دع أربعة متدربين يمثّلون nginx وخادم التطبيق وRedis وMongoDB. مرّر ورقة بينهم مرتين، وعدّ الأيدي التي تمر بها. وقبل تنفيذ المثال اسأل: أي مستوى سيرد على الطلب الثالث؟ إنه L2، لأن لكل خادم L1 خاصًا به. وإذا جاءت الردود الثلاثة من قاعدة البيانات فخيار «استخدام الـ cache» متوقف في تبويب «المتجر».
pictures:
  way:
    caption: { en: 'A miss in both levels, and the way back.', ar: لا نسخة في المستويين، ثم طريق العودة. }
    sequence:
      actors: { lb: nginx, app: { en: Application, ar: التطبيق }, redis: Redis, mongo: MongoDB }
      steps:
        - { from: lb, to: app, say: { en: request, ar: الطلب } }
        - { at: app, say: 'L1: miss', tone: warn }
        - { from: app, to: redis, say: GET }
        - { from: redis, to: app, say: 'L2: miss', dashed: true, tone: warn }
        - { from: app, to: mongo, say: findOne }
        - { from: mongo, to: app, say: { en: the product, ar: المنتج }, dashed: true }
        - { from: app, to: redis, say: SET }
        - { at: app, say: { en: stores it in L1, ar: يحفظه في L1 } }
        - { from: app, to: lb, say: { en: response, ar: الرد }, dashed: true, tone: good }
examples:
  three-levels:
    shell: |
      product=api/products/product-06001
      curl -s -o /dev/null -X PUT -H 'content-type: application/json' \
        -d '{"price": 25}' http://{{nginx}}/$product/price
      sleep 0.2
      for server in {{app-1}} {{app-1}} {{app-2}}; do
        echo "$server $(curl -si http://$server/$product | grep -i x-cache-level)"
      done
    expect: ['level: database\s+.*level: l1\s+.*level: l2']
    patience: 10
