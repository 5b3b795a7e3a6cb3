chapter: watch
order: 2
screens: [lag, topology]
title:
  en: Investigate replication lag
  ar: معرفة سبب تأخّر عقدة replica
when:
  en: The Overview warns of replication lag. If the primary fails now, writes that have not reached a replica are lost.
  ar: تحذّر النظرة العامة من تأخّر. إذا تعطلت عقدة primary الآن ضاعت الكتابات التي لم تصل إلى أي عقدة replica.
steps:
  - en: Open **Replication lag**. Check whether one server is lagging or all, and since when.
    ar: افتح **تأخّر الـ replication**. انظر هل يتأخر خادم واحد أم الكل، ومنذ متى.
    go: '#/lag'
  - en: 'Read **If a Redis primary fails now**: it shows which replica would be promoted, or why none would.'
    ar: 'اقرأ **إذا تعطّل primary في Redis الآن**: تجد فيه من يحل محلها، أو لماذا لا يحل أحد.'
  - en: Open **Recorder** at that time, and look for a burst of writes, a backup or an index build.
    ar: افتح **سجل الأحداث** عند ذلك الوقت، وابحث عن موجة كتابات أو نسخ احتياطي أو بناء فهرس.
    go: '#/recorder'
commands:
  - run: marsad lag
    en: Prints the lag of each replica and member.
    ar: يطبع تأخّر كل عقدة replica وكل عضو.
trouble:
  - en: A Redis replica does a full resync after every short disconnection. Increase `repl-backlog-size`, if `maxmemory` has room for it beside the keys.
    ar: تنسخ عقدة replica في Redis كل شيء بعد كل انقطاع قصير. كبّر `repl-backlog-size` إن اتسع له `maxmemory` مع المفاتيح.
  - en: A MongoDB member has fallen out of the oplog window. Run **Resync a MongoDB member**, and consider **Resize the oplog**.
    ar: تأخّر عضو MongoDB أكثر مما يغطيه الـ oplog. نفّذ **نسخ عضو MongoDB من جديد (resync)**، وفكّر في **تغيير حجم الـ oplog**.
next: [redis-setting]
more: [docs/redis.md#who-takes-over]
keywords: [replication lag, oplog window, backlog, sync source, read preference]
