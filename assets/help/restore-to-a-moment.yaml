chapter: backups
order: 7
screens: [backups]
title:
  en: Restore to a point in time
  ar: الاستعادة إلى لحظة محددة
when:
  en: Somebody flushed Redis or dropped a collection, or a bad release overwrote data. A point-in-time restore (PITR) replays the saved writes on top of a backup, up to just before the mistake.
  ar: أفرغ أحدهم Redis أو حذف collection، أو أفسد إصدار معيب البيانات. تعيد الاستعادة إلى لحظة محددة (PITR) تطبيق الكتابات المحفوظة فوق نسخة احتياطية، حتى ما قبل الخطأ مباشرة.
steps:
  - en: Open **Backups**. The **Timeline** is green where you can restore, and marks flushes, drops and bursts of deletes.
    ar: افتح **النسخ الاحتياطية**. يظهر **الخط الزمني** بالأخضر حيث تمكن الاستعادة، وعليه علامات التفريغ و drop والحذف المكثف.
    go: '#/backups'
  - en: Press **Preview** beside the event. If the mistake has no mark, click the timeline or enter a time under **Can I restore to this time?**
    ar: اضغط **معاينة** بجانب الحدث. وإن لم تكن للخطأ علامة فانقر على الخط الزمني، أو أدخل وقتًا تحت **هل يمكن الاستعادة إلى هذا الوقت؟**
  - en: Press **Count the changes**, or enter one key or document and press **Compare with now**. Your servers are only read.
    ar: اضغط **عدّ التغييرات**، أو أدخل مفتاحًا أو مستندًا واحدًا واضغط **مقارنة بالقيمة الحالية**. لا يُكتب شيء في خوادمك.
  - en: Press **Restore to just before this…**, or the restore button beside the chosen time. Read the plan, and start it.
    ar: اضغط **استعادة إلى ما قبل ذلك…** أو زر الاستعادة بجانب الوقت المختار. اقرأ الخطة ثم ابدأ التنفيذ.
commands:
  - run: marsad backups timeline
    en: Lists what is covered and what deleted data, with the command that undoes each event.
    ar: يسرد الأوقات المغطاة والأحداث التي حذفت بيانات، مع أمر الاستعادة لكل حدث.
  - run: marsad backups preview redis --at '2026-11-20 14:32' --key cart:42
    en: Shows one key at that time, and now.
    ar: يعرض مفتاحًا واحدًا في ذلك الوقت والآن.
  - run: marsad run backup.restore until='2026-11-20 14:32' mode=in-place redisConflict=replace
    en: Restores both databases to that time, in this machine's time zone.
    ar: يستعيد القاعدتين إلى تلك اللحظة، بتوقيت هذا الجهاز.
trouble:
  - en: 'Continuous backup was off. For MongoDB, run **Save the oplog** now: the servers may still have the writes since the last backup. Redis can then be restored only from a backup.'
    ar: كان النسخ المستمر متوقفًا. لـ MongoDB نفّذ **حفظ oplog** فورًا، فقد تكون الكتابات منذ آخر نسخة ما زالت لدى الخوادم. أما Redis فلا يُستعاد حينها إلا من نسخة احتياطية.
  - en: Keys that have expired since are not restored. With `redisTimes=shift` they get back the TTL that they had left.
    ar: لا تُستعاد المفاتيح التي انتهت صلاحيتها بعد ذلك الوقت. مع `redisTimes=shift` تعود بما كان متبقيًا من الـ TTL.
  - en: Replaying an oplog requires the MongoDB roles `restore` and `readWriteAnyDatabase`.
    ar: تتطلب إعادة تطبيق الـ oplog الدورين `restore` و `readWriteAnyDatabase` في MongoDB.
next: [continuous-backup, restore, recover-from-a-store]
keywords: [PITR, point-in-time restore, point-in-time recovery, oplog replay, undo FLUSHALL, dropDatabase, timeline]
more: [docs/restore.md#point-in-time-restore, docs/continuous-backup.md]
