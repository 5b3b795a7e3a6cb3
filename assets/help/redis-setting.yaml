chapter: redis
order: 8
screens: [redis?tab=settings]
title:
  en: Change a setting on all Redis nodes
  ar: تغيير إعداد على كل عقد Redis
when:
  en: The nodes differ, or all need another value.
  ar: تختلف العقد في إعداد، أو تحتاج كلها إلى قيمة أخرى.
steps:
  - en: Open **Redis**, then **Settings**. It lists what is not the same on all nodes.
    ar: افتح **Redis** ثم **الإعدادات**. تجد فيها ما يختلف بين العقد.
    go: '#/redis?tab=settings'
  - en: Press **Use on all nodes…** beside the right value. It changes on all nodes or on none.
    ar: اضغط **تطبيقه على كل العقد…** بجانب القيمة الصحيحة. يتغير الإعداد على كل العقد أو لا يتغير على أي منها.
commands:
  - run: marsad run redis.configure setting=maxmemory-policy value=volatile-lru
    en: Sets it everywhere, and keeps it in the nodes' files.
    ar: يضبطه في كل العقد ويحفظه في ملفاتها.
trouble:
  - en: Redis reads this setting only when it starts. Use **Restart Redis nodes one by one**.
    ar: لا يقرأ Redis هذا الإعداد إلا عند بدء تشغيله. استخدم **إعادة تشغيل عقد Redis واحدة تلو الأخرى**.
more: [docs/redis.md#settings-and-users]
