chapter: mongo
order: 2
screens: [lag]
title:
  en: Resync a MongoDB member
  ar: نسخ عضو MongoDB من جديد (resync)
when:
  en: A secondary has fallen out of the oplog window, or its files are damaged. An initial sync copies all data to it again from another member.
  ar: تأخر عضو secondary أكثر مما يغطيه الـ oplog، أو تلفت ملفاته. تنسخ عملية initial sync كل البيانات إليه من عضو آخر.
steps:
  - en: Open **Resync a MongoDB member**, choose the member, and read the plan.
    ar: افتح **نسخ عضو MongoDB من جديد (resync)**، واختر العضو، واقرأ الخطة.
    go: '#/runbooks/mongo.resync-member'
  - en: Start the run. Marsad empties the member itself if the connection allows restarts, and otherwise tells you how. It then waits for the initial sync to finish.
    ar: ابدأ التنفيذ. يُفرغ مرصد العضو بنفسه إذا سمح ملف الاتصال بإعادة التشغيل، وإلا شرح لك الطريقة. ثم ينتظر انتهاء النسخ.
commands:
  - run: marsad run mongo.resync-member member=<host:port>
    en: Guides you through the same steps.
    ar: يقودك عبر الخطوات نفسها.
trouble:
  - en: 'The member becomes stale again. The oplog window is too short: use **Resize the oplog**.'
    ar: 'يتأخر العضو من جديد. المدة التي يغطيها الـ oplog قصيرة: استخدم **تغيير حجم الـ oplog**.'
next: [replica-behind, restart-servers]
keywords: [resync, initial sync, stale member]
more: [docs/mongodb.md#members, docs/restarts.md]
