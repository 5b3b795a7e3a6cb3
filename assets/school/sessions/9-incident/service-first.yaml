minutes: 9
lights: [nginx, apps, redis-primaries, mongo-primary]
title: { en: Bring the service back first, ar: أعد الخدمة أولًا }
text:
  en: |
    You do not have to understand a fault to limit its harm, which is called **mitigation**. Roll back the last release, drain a bad server, or fail over. Prefer actions that you can undo, and copy the logs before a restart removes them.

    When several parts are down, work upwards from the data: the database, the cache, the application, and then the load balancer. An application cannot recover without its data, and the part with the loudest errors is often only a victim. Marsad's runbook **Complete system failure** follows this order.

    ::picture bottom-up

    Suppose that a Redis shard and two MongoDB members fail together. The shop can run slowly without its cache, but an order must be written to a MongoDB primary, and a primary needs a majority. The example shows how much the replica set can lose.

    ::example majority

    The set needs two of its three members. With two down, the survivor is a secondary and no order can be saved. Starting just one of the others allows an election, so that comes first, and Redis comes second. In the lab, you start servers in **School → Class lab**.

    Some actions can lose data: a forced reconfiguration, a forced failover, and a restore over live data. They are for servers that will not come back. The commander decides on them, and the scribe records why.
  ar: |
    لا يلزم أن تفهم العطل لتحدّ من ضرره، ويسمّى ذلك **الاحتواء** (mitigation). تراجع عن آخر إصدار، أو أخرج الخادم المعطوب من الخدمة، أو نفّذ failover. وفضّل ما يمكن التراجع عنه، وانسخ السجلات قبل أن تمحوها إعادة التشغيل.

    إذا توقفت عدة أجزاء فابدأ من البيانات واصعد: قاعدة البيانات، ثم الـ cache، ثم التطبيق، ثم الـ load balancer. فالتطبيق لا يتعافى دون بياناته، وكثيرًا ما يكون الجزء الأكثر أخطاءً مجرد ضحية. ويتبع هذا الترتيبَ في مرصد runbook **توقف كامل للنظام**.

    ::picture bottom-up

    افترض أن shard في Redis وعضوين في MongoDB تعطلت معًا. يستطيع المتجر أن يعمل ببطء دون الـ cache، أما طلب الشراء فيجب أن يُكتب في عضو primary، ووجود primary يحتاج إلى أغلبية. يبيّن المثال كم عضوًا تحتمل الـ replica set فقده.

    ::example majority

    تحتاج الـ replica set إلى عضوين من ثلاثة. فإذا توقف اثنان صار الباقي secondary وتعذّر حفظ أي طلب. وتشغيل واحد منهما يكفي لإجراء انتخاب، فهذا أولًا، ثم يأتي Redis. وفي المختبر تشغّل الخوادم من تبويب **مختبر الصف**.

    وبعض الإجراءات قد يضيّع بيانات: إعادة الضبط القسرية، والـ failover القسري، والاستعادة فوق البيانات الحية. وهي للخوادم التي لن تعود. والقائد هو من يقررها، والمدوّن يكتب السبب.
mistake:
  en: Forcing a new configuration on the surviving member when the others only need to be started. If the survivor lacks the latest writes, even acknowledged orders are lost.
  ar: فرض إعدادات جديدة على العضو الباقي، والعضوان الآخران لا يحتاجان إلا إلى تشغيل. فإن كانت آخر الكتابات لم تصل إليه ضاعت حتى الطلبات المؤكَّدة.
slides:
  - picture: bottom-up
    say:
      en: You need not understand a fault to limit its harm. Prefer actions that you can undo, and work upwards from the data.
      ar: لا يلزم أن تفهم العطل لتحدّ من ضرره. فضّل ما يمكن التراجع عنه، وابدأ من البيانات صعودًا.
  - example: majority
    title: { en: 'What comes first?', ar: بماذا تبدأ؟ }
    say:
      en: Suppose that a Redis shard and two MongoDB members are down. Orders need a primary, so start one member first.
      ar: افترض توقف shard في Redis وعضوين في MongoDB. تحتاج طلبات الشراء إلى عضو primary، فشغّل أحد العضوين أولًا.
notes:
  en: Open the runbook Complete system failure and walk through its order. Ask what restarting the application servers would achieve while MongoDB has no primary. Nothing, except that their L1 caches are lost too.
  ar: افتح runbook «توقف كامل للنظام» واستعرض ترتيبه. اسأل ماذا تحقق إعادة تشغيل خوادم التطبيق وMongoDB بلا primary. لا شيء، سوى أن تفقد ما في L1 أيضًا.
pictures:
  bottom-up:
    caption:
      en: Errors appear at the top, and the repair starts at the bottom.
      ar: تظهر الأخطاء في الأعلى، ويبدأ الإصلاح من الأسفل.
    boxes:
      rows:
        - { n: { say: nginx, tone: warn } }
        - { a: { say: { en: Application, ar: التطبيق }, tone: warn } }
        - { r: { say: Redis, tone: bad } }
        - { m: { say: { en: MongoDB first, ar: MongoDB أولًا }, tone: bad } }
      arrows: [{ from: m, to: r }, { from: r, to: a }, { from: a, to: n }]
examples:
  majority:
    mongosh: |
      const status = rs.status()
      const up = status.members.filter((m) => m.health === 1).length
      const needed = status.majorityVoteCount
      `${up} up, ${needed} needed, can lose ${up - needed}`
    expect: ['^3 up, 2 needed, can lose 1$']
