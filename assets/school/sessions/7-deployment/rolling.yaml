minutes: 6
lights: [apps]
title: { en: One server at a time, ar: خادم واحد في كل مرة }
text:
  en: |
    A **deployment** replaces the running version of the application with a new one, and every application server must restart for it. If they all restart together, the shop is down until the first one is back, and stays down if the new version is broken.

    In a **rolling deployment** you change one server while the others carry the load, and continue only when that server works again. This is possible because the servers are interchangeable: they keep sessions and data in Redis and MongoDB, so any of them can handle any request. The example sends eight requests through nginx and counts who responded.

    ::example who-serves

    The requests are spread over all four servers, and a visitor cannot tell which one responded. So a visitor cannot tell either when one of them is missing, provided that the others have spare capacity. Four servers that are each 60 % busy become three that are 80 % busy. Four at 80 % would need 107 % of three.

    ::picture capacity

    The alternative is a **blue-green deployment**, in which you start a complete second group of servers and switch the load balancer over to it. Switching back is instant, but you need twice the machines.
  ar: |
    **النشر** (deployment) هو إحلال إصدار جديد من التطبيق محل الإصدار العامل، ويقتضي إعادة تشغيل كل خوادم التطبيق. فإن أُعيد تشغيلها معًا توقف المتجر حتى يعود أولها، وبقي متوقفًا إن كان الإصدار الجديد معطوبًا.

    في **النشر المتدرّج** (rolling) تغيّر خادمًا واحدًا بينما تتحمل البقية الحمل، ولا تتابع حتى يعود ذلك الخادم إلى العمل. وهذا ممكن لأن الخوادم يغني بعضها عن بعض، فهي تحفظ الجلسات والبيانات في Redis وMongoDB، ويستطيع أي منها خدمة أي طلب. يرسل المثال ثمانية طلبات عبر nginx ويعدّ من ردّ عليها.

    ::example who-serves

    توزعت الطلبات على الخوادم الأربعة، ولا يعرف الزائر أيها ردّ عليه. فلن يلاحظ كذلك غياب أحدها، بشرط أن تكون لدى البقية سعة فائضة. فأربعة خوادم مشغولة بنسبة 60 % تصير ثلاثة مشغولة بنسبة 80 %. أما أربعة بنسبة 80 % فتحتاج إلى 107 % من سعة ثلاثة.

    ::picture capacity

    والبديل هو **نشر blue-green**، وفيه تشغّل مجموعة ثانية كاملة من الخوادم ثم تحوّل الـ load balancer إليها. الرجوع فيه فوري، لكنه يحتاج إلى ضعف عدد الأجهزة.
mistake:
  en: Deploying at peak time without checking the spare capacity. The remaining servers are overloaded, and the new version is blamed for it.
  ar: النشر في وقت الذروة دون التحقق من السعة الفائضة. فيزيد الحمل على طاقة الخوادم الباقية، ويُتَّهم الإصدار الجديد بذلك.
slides:
  - example: who-serves
    say:
      en: In a **rolling deployment**, you change one server while the others carry the load. A visitor cannot tell which one responded.
      ar: في **النشر المتدرّج** تغيّر خادمًا واحدًا ويحمل الباقون الحمل. ولا يعرف الزائر أيها ردّ عليه.
  - picture: capacity
    title: { en: The others need spare capacity, ar: يحتاج الباقون إلى سعة فائضة }
    say:
      en: Four servers at 60 % become three at 80 %. Four at 80 % would not fit into three.
      ar: أربعة خوادم بحمل 60 % تصبح ثلاثة بحمل 80 %. أما أربعة بحمل 80 % فلا تكفي مكانها ثلاثة.
notes:
  en: Ask who deploys at night, and why. The aim of this session is a deployment that is uneventful at noon. Then ask how busy two servers may be if one must be able to leave. Less than 50 % each.
  ar: اسأل من ينشر ليلًا ولماذا. هدف هذه الجلسة نشر يمر بهدوء في منتصف النهار. ثم اسأل ما أقصى انشغال لخادمين إذا وجب أن يستطيع أحدهما الخروج. أقل من 50 % لكل منهما.
pictures:
  capacity:
    caption:
      en: The same load, in percent of each server's capacity, on four servers and on three.
      ar: الحمل نفسه على أربعة خوادم ثم على ثلاثة، بالنسبة المئوية من سعة كل خادم.
    boxes:
      rows:
        - { a: 'app-1: 60 %', b: 'app-2: 60 %', c: 'app-3: 60 %', d: 'app-4: 60 %' }
        - e: { say: 'app-1: 0 %', tone: muted }
          f: { say: 'app-2: 80 %', tone: warn }
          g: { say: 'app-3: 80 %', tone: warn }
          h: { say: 'app-4: 80 %', tone: warn }
      arrows: [{ from: a, to: e }, { from: b, to: f }, { from: c, to: g }, { from: d, to: h }]
examples:
  who-serves:
    shell: |
      for i in 1 2 3 4 5 6 7 8; do
        curl -sI http://{{nginx}}/health | grep -i x-served-by
      done | sort | uniq -c
    patience: 5
    expect: ['app-1', 'app-2', 'app-3', 'app-4']
