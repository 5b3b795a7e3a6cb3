chapter: redis
order: 8
screens: [redis?tab=settings]
title:
  en: Change a Redis configuration parameter
  ar: تغيير إعداد في Redis
when:
  en: The nodes have different values, or all need a new one.
  ar: تختلف العقد في إعداد، أو تحتاج كلها إلى قيمة أخرى.
steps:
  - en: Open **Redis**, then **Settings**. It lists the parameters that differ between nodes, or all if none does.
    ar: افتح **Redis** ثم **الإعدادات**. تجد فيها ما يختلف بين العقد، أو كل الإعدادات إن اتفقت.
    go: '#/redis?tab=settings'
  - en: Press **Apply to all nodes…** beside the right value. It changes on all nodes or on none.
    ar: اضغط **تطبيقه على كل العقد…** بجانب القيمة الصحيحة. يتغير الإعداد على كل العقد أو لا يتغير على أي منها.
commands:
  - run: marsad run redis.configure setting=maxmemory value=4gb
    en: Sets the parameter on every node, and saves it in their configuration files.
    ar: يضبطه في كل العقد ويحفظه في ملفاتها.
trouble:
  - en: Redis reads this parameter only at startup. Use **Rolling restart of Redis nodes**.
    ar: لا يقرأ Redis هذا الإعداد إلا عند بدء تشغيله. استخدم **إعادة تشغيل عقد Redis واحدة تلو الأخرى**.
more: [docs/redis.md#settings-and-users]
keywords: [CONFIG SET, configuration parameter]
