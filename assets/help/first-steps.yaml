chapter: begin
order: 1
screens: [start, fleet]
title:
  en: From the first connection to a tested backup
  ar: من أول اتصال إلى نسخة اختُبرت استعادتها
when:
  en: You are new to Marsad, or have new servers. Five steps make sure that you can get their data back.
  ar: أنت جديد على مرصد، أو لديك خوادم جديدة. خمس خطوات تضمن أنك تستطيع استرجاع بياناتها.
steps:
  - en: Open **First steps**, at the bottom of the navigation.
    ar: افتح **الخطوات الأولى** من أسفل قائمة التنقل.
    go: '#/start'
  - en: 'Press the button of the next step: connect, choose a store, take a backup, test it, schedule it.'
    ar: 'اضغط زر الخطوة التالية: الاتصال، ثم اختيار المخزن، ثم أخذ النسخة، ثم اختبارها، ثم جدولتها.'
  - en: Come back after each step. Marsad ticks it once it has confirmed the result.
    ar: عُد بعد كل خطوة. تكتمل الخطوة عندما يقرأ مرصد نتيجتها.
commands:
  - run: marsad connections add Shop <address> --backups <folder>
    en: Adds the connection with a folder for backups.
    ar: يضيف ملف الاتصال مع مجلد للنسخ الاحتياطية.
  - run: marsad run backup.take
    en: Takes the backup.
    ar: يأخذ النسخة.
  - run: marsad run backup.drill set=newest
    en: Tests that it restores.
    ar: يختبر أنها تُستعاد.
  - run: marsad schedule add backup.take store=all --cron '0 2 * * *'
    en: Takes one every night.
    ar: يأخذ نسخة كل ليلة.
trouble:
  - en: A step says **not read**. The servers or the store have not responded yet, and Marsad does not guess.
    ar: تظهر عند خطوة عبارة **لم تُقرأ**. لم يصل رد من الخوادم أو المخزن بعد، ومرصد لا يخمّن.
next: [connect, backup-store, first-backup, prove-backup, schedule]
more: [docs/connecting.md, docs/backups.md]
