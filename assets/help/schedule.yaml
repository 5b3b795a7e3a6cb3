chapter: runs
order: 3
screens: [schedules, backups, start]
title:
  en: Run something on a schedule
  ar: جدولة مهمة
when:
  en: You want backups, restore tests and checks to run unattended.
  ar: تريد أن يجري النسخ والاختبار والفحص من دونك.
steps:
  - en: Open **Runbooks**, then the tab **Schedules**, and press **New schedule**.
    ar: افتح **الـ runbooks** ثم تبويب **الجدولة**، واضغط **مهمة مجدولة جديدة**.
    go: '#/schedules'
  - en: Set **Repeat** and **Time**, and choose a runbook. For a backup, enter the **Days to keep backups**.
    ar: حدّد **التكرار** و**الوقت**، واختر runbook. وللنسخ الاحتياطي أدخل **أيام الاحتفاظ بالنسخ**.
  - en: Choose who is notified of a failure, and press **Save schedule**. To encrypt backups, write down the recovery text that appears, and enter it.
    ar: حدّد من يُبلَّغ عند الفشل، ثم اضغط **حفظ المهمة المجدولة**. ولتشفير النسخ الاحتياطية دوّن نص الاسترداد الذي يظهر، ثم أدخله.
  - en: Press **Run without a window** for the files that let cron or systemd run it.
    ar: اضغط **التشغيل دون نافذة** لتحصل على الملفات التي تتيح لـ cron أو systemd تنفيذها.
commands:
  - run: marsad backups policy --at 02:00
    en: Schedules a nightly backup into all stores, their retention and a weekly restore test, and says who hears of a failure.
    ar: يجدول نسخًا ليليًا إلى كل المخازن وسياسة الاحتفاظ فيها واختبار استعادة أسبوعيًا، ويبيّن من يُبلَّغ بالفشل.
  - run: marsad schedule add backup.take store=all --cron '0 2 * * *'
    en: Takes a backup every night at 02:00.
    ar: يأخذ نسخة كل ليلة في الثانية.
  - run: marsad schedule units
    en: Prints the files for the system's scheduler.
    ar: يطبع ملفات برنامج الجدولة في النظام.
trouble:
  - en: Nothing ran. A schedule needs an open console, cron or systemd, and passwords that nobody has to type.
    ar: لم يُنفَّذ شيء. تحتاج المهمة إلى مرصد مفتوح أو cron أو systemd، وإلى كلمات مرور لا يلزم أن يكتبها أحد.
  - en: A runbook is not offered. One that has manual steps or needs an approval cannot run unattended.
    ar: لا يظهر أحد الـ runbooks. ما فيه خطوات يدوية أو يحتاج إلى موافقة لا يعمل وحده.
  - en: Another console has already scheduled it. To run it on both machines, select **Schedule it here too**, or add `--allow-duplicate`.
    ar: العمل مجدول على جهاز آخر. لتنفيذه على الجهازين اختر **جدولته هنا أيضًا**، أو أضف `--allow-duplicate`.
next: [alerts]
keywords: [cron, systemd timer]
more: [docs/unattended.md, docs/runbooks.md#schedules-and-incidents, docs/on-a-server.md#schedules-without-a-console]
