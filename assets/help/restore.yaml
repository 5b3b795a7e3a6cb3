chapter: backups
order: 5
screens: [backups]
title:
  en: Restore lost data
  ar: استعادة بيانات مفقودة
when:
  en: A collection was dropped, or documents were damaged. Restore side by side with the live data first, inspect the result, and only then cut over.
  ar: حُذفت collection أو تلفت مستندات. استعد أولًا بجانب البيانات الحالية، وافحص النتيجة، ثم اعتمدها.
steps:
  - en: Open **Backups**, choose the backup, and press **Restore…**
    ar: افتح **النسخ الاحتياطية**، واختر النسخة، ثم اضغط **استعادة…**
    go: '#/backups'
  - en: Tick the collections, and start the run. By default, they are restored to new databases.
    ar: حدّد الـ collections وابدأ. توضع افتراضيًا في قواعد بيانات خاصة بها.
  - en: Press **Look at it** to inspect the copy. Its database has `__restore_` in its name.
    ar: اضغط **عرض البيانات** لتفحص المستعاد. في اسم قاعدة بياناته `__restore_`.
    go: '#/mongo?tab=data'
  - en: Press **Cut over** in the result, or later **Cut over…** on **Backups**. The previous collections are kept.
    ar: اضغط **اعتماد المستعاد…** في النتيجة، أو لاحقًا في **النسخ الاحتياطية**. تبقى الـ collections السابقة محفوظة.
    go: '#/backups'
  - en: When you are sure, press **Delete leftovers…**
    ar: عندما تتأكد اضغط **حذف المتبقي…**
commands:
  - run: marsad run backup.restore set=newest collections=shop.orders
    en: Restores one collection side by side with the live one.
    ar: يستعيد collection واحدة بجانب الحالية.
  - run: marsad backups left
    en: Lists the leftovers of restores, with their ids.
    ar: يسرد ما تركته الاستعادات مع معرّفاتها.
  - run: marsad run backup.cut-over restored=<id>
    en: Replaces the live collection with the restored one.
    ar: يعتمد المستعاد.
trouble:
  - en: You cut over to the wrong data. Press **Undo…**, which works until you delete the leftovers.
    ar: اعتمدت بيانات خاطئة. اضغط **إرجاع السابق…** ما دمت لم تحذف المتبقي.
  - en: 'Redis keys cannot be restored side by side: they are written among the live keys. Choose carefully what happens to **If a Redis key already exists**.'
    ar: لا توضع مفاتيح Redis جانبًا، بل بين المفاتيح الحالية. اختر بعناية ما يحدث في **مفاتيح Redis الموجودة**.
next: [restore-to-a-moment]
more: [docs/restore.md]
