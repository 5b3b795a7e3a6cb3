chapter: redis
order: 90
screens: [redis?tab=ask]
title:
  en: Watch the commands of Redis, or a channel
  ar: مراقبة أوامر Redis أو إحدى قنواته
when:
  en: You want to know who sends what right now, or whether a message is really published.
  ar: تريد أن تعرف من يرسل ماذا الآن، أو هل تُنشر رسالة ما فعلًا.
steps:
  - en: Open **Redis**, then **Command line**, and choose **Watch commands**.
    ar: افتح **Redis** ثم **سطر الأوامر** واختر **مراقبة الأوامر**.
    go: '#/redis?tab=ask&watch=commands'
  - en: Press **Start watching**. The totals show which application and which keys cause the load. It ends by itself.
    ar: اضغط **بدء المراقبة**. تبيّن المجاميع أي تطبيق وأي مفاتيح تسبب الحمل. تنتهي المراقبة تلقائيًا.
  - en: For messages, choose **Watch a channel** and enter its name or a pattern.
    ar: للرسائل اختر **مراقبة قناة** وأدخل اسمها أو نمطًا.
commands:
  - run: marsad redis-monitor --seconds 5 --filter "cart:*"
    en: Samples the commands of all primaries on these keys.
    ar: يأخذ عيّنة من أوامر كل عقد primary على هذه المفاتيح.
  - run: marsad redis-subscribe "orders:*" --seconds 60
    en: Shows the messages of one minute.
    ar: يعرض رسائل دقيقة واحدة.
trouble:
  - en: The server is already overloaded. `MONITOR` adds to that, whatever the filter, so look at the slow commands first.
    ar: الخادم مثقل أصلًا. يزيد `MONITOR` حمله أيًا كان الشرط، فابدأ بالأوامر البطيئة.
keywords: [MONITOR, SUBSCRIBE, pub/sub, profiler]
more: [docs/redis.md#watching-commands-and-channels]
