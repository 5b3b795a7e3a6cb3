chapter: begin
order: 5
screens: [about]
title:
  en: Upgrade Marsad
  ar: ترقية مرصد
when:
  en: A new version is out. Marsad never checks for updates.
  ar: صدر إصدار جديد. لا يبحث مرصد عن الإصدارات بنفسه.
steps:
  - en: Read what the new version's release notes ask you to check.
    ar: اقرأ ما تطلب ملاحظات الإصدار الجديد التحقق منه.
  - en: Open **Runs**, and stop or resume any interrupted runs.
    ar: افتح **عمليات التنفيذ**، وأنهِ ما انقطع أو استأنفه.
    go: '#/runs'
  - en: Copy the settings folder. **About Marsad** shows where it is.
    ar: انسخ مجلد الإعدادات. تجد مكانه في **عن مرصد**.
    go: '#/about'
  - en: Stop all consoles and continuous backup, and install the new package. In a clone, run `git pull` and `npm ci`.
    ar: أوقف كل نسخ مرصد العاملة والنسخ الاحتياطي المستمر، ثم ثبّت الحزمة الجديدة. في نسخة المستودع نفّذ `git pull` ثم `npm ci`.
commands:
  - run: marsad about
    en: Shows the version, the folders and what is running.
    ar: يعرض الإصدار والمجلدات وما يعمل الآن.
trouble:
  - en: You have to downgrade. An older version rejects backups in a newer format, and may set newer settings files aside.
    ar: تحتاج إلى الرجوع. يرفض الإصدار الأقدم النسخ ذات الصيغة الأحدث، وقد يضع ملفات الإعدادات الأحدث جانبًا.
more: [docs/upgrading.md]
