chapter: backups
order: 4
screens: [backups, start]
title:
  en: Test that a backup restores
  ar: اختبار استعادة النسخة
when:
  en: After the first backup, and then regularly. Verified means that its files are intact. Tested means that it was restored and the data matched.
  ar: بعد النسخة الأولى، ثم بانتظام. الفحص يعني أن ملفاتها سليمة. أما اختبار الاستعادة فيعني أنها استُعيدت وكانت مطابقة.
steps:
  - en: Open **Backups**, and press **Test a restore now…**
    ar: افتح **النسخ الاحتياطية**، واضغط **اختبار الاستعادة الآن…**
    go: '#/backups'
  - en: Start the test. Marsad restores into empty servers on this machine; yours are not changed.
    ar: ابدأ الاختبار. يستعيد مرصد النسخة في خوادم فارغة على هذا الجهاز، ولا تتغير خوادمك.
  - en: Note how long the restore took. On similar hardware, that is a guide to your recovery time (RTO).
    ar: اقرأ كم استغرقت الاستعادة. تستغرق الاستعادة الحقيقية وقتًا قريبًا على جهاز مماثل.
commands:
  - run: marsad run backup.drill set=newest
    en: Restores the newest backup, compares it and times it.
    ar: يستعيد أحدث نسخة ويقارنها ويقيس الوقت.
  - run: marsad run backup.drill set=newest into=spare
    en: Uses the empty servers of the connection `spare`, and removes its data afterwards. Users and roles are not restored there.
    ar: يستخدم الخوادم الفارغة لملف الاتصال `spare`، ثم يحذف بياناته منها. لا يُستعاد المستخدمون والأدوار هناك.
trouble:
  - en: This machine has no space for the data. Save a connection to empty non-production servers, and choose it under **Restore into**.
    ar: لا مساحة للبيانات على هذا الجهاز. احفظ ملف اتصال لخوادم فارغة ليست للإنتاج، واختره في **الاستعادة إلى**.
  - en: This machine has no `mongod` or `redis-server` as new as your servers. Install one, or set `MARSAD_MONGOD` or `MARSAD_REDIS_SERVER` to its path.
    ar: ليس على هذا الجهاز `mongod` أو `redis-server` بحداثة خوادمك. ثبّته، أو حدّده في `MARSAD_MONGOD` أو `MARSAD_REDIS_SERVER`.
  - en: 'The test finds differences. Do not rely on that backup: take a new one, and test it.'
    ar: 'وجد الاختبار فروقًا. لا تعتمد على تلك النسخة: خذ نسخة جديدة واختبرها.'
  - en: The last restore test is too old. **A restore test is valid for** sets the number of days after which the Overview asks for a new one.
    ar: يتقادم الاختبار. يحدد الحقل **يبقى الاختبار صالحًا لمدة** بعد كم يوم تطلب النظرة العامة اختبارًا جديدًا.
next: [schedule, restore]
keywords: [RTO, recovery time objective, restore drill, disaster recovery]
more: [docs/backups.md#restore-tests]
