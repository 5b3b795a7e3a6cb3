chapter: backups
order: 2
screens: [backups, start]
title:
  en: Take a backup
  ar: أخذ نسخة احتياطية
when:
  en: Before every risky change, and once by hand before you schedule it. The servers go on answering.
  ar: قبل كل تغيير فيه خطر، ومرة واحدة يدويًا قبل الجدولة. تواصل الخوادم عملها أثناء النسخ.
steps:
  - en: Open **Backups**, and press **Take a backup**.
    ar: افتح **النسخ الاحتياطية**، واضغط **أخذ نسخة احتياطية**.
    go: '#/runbooks/backup.take'
  - en: 'Read the plan: it says which servers are read, and where the backup goes.'
    ar: 'اقرأ الخطة: تذكر الخوادم التي ستُقرأ والمكان الذي ستُكتب فيه النسخة.'
  - en: Start it. At its end the backup reads itself again, and checks every file.
    ar: ابدأ التنفيذ. في نهايته تُقرأ النسخة مرة أخرى ويُفحص كل ملف فيها.
commands:
  - run: marsad run backup.take what=all --reason 'before the upgrade'
    en: Takes a backup of MongoDB and Redis.
    ar: يأخذ نسخة من MongoDB وRedis.
trouble:
  - en: It stopped half-way. It is listed as unfinished, never as a backup. Go on with **Finish an unfinished backup**, or delete it.
    ar: توقفت في منتصفها. تظهر على أنها غير مكتملة، لا على أنها نسخة. أكملها عبر **متابعة نسخة احتياطية غير مكتملة** أو احذفها.
  - en: The user may not read a database. The backup stops before it begins. Grant the right, or choose to leave that database out.
    ar: لا يحق للمستخدم قراءة إحدى قواعد البيانات. يتوقف النسخ قبل أن يبدأ. امنح الصلاحية، أو اختر استثناء تلك القاعدة.
  - en: The backup is empty or much smaller than before. Old backups are not deleted meanwhile. Restore what was lost, or run **Accept a smaller backup**.
    ar: النسخة فارغة أو أصغر بكثير من السابق. لا تُحذف النسخ القديمة في هذه الأثناء. استعد ما فُقد، أو نفّذ **قبول نسخة احتياطية أصغر**.
next: [prove-backup, schedule]
more: [docs/backups.md#taking-one]
