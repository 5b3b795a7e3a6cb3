chapter: backups
order: 3
screens: [backups]
title:
  en: Turn on continuous backup
  ar: تفعيل النسخ المستمر
when:
  en: Losing the writes since last night's backup would be too much. Continuous backup saves the writes of Redis and MongoDB every few seconds, so that you can restore to any second.
  ar: لا تحتمل فقدان ما كُتب منذ نسخة الليلة الماضية. يحفظ النسخ المستمر كتابات Redis و MongoDB كل بضع ثوانٍ، فتستطيع الاستعادة إلى أي ثانية.
steps:
  - en: Open **Backups**, and select **Continuous backup**. It takes a full backup first if it needs one.
    ar: افتح **النسخ الاحتياطية** وفعّل **النسخ المستمر**. يأخذ نسخة كاملة أولًا إذا احتاج إليها.
    go: '#/backups'
  - en: Wait until each database shows an RPO of a few seconds. That is how much you could lose.
    ar: انتظر حتى تظهر لكل قاعدة بيانات قيمة RPO من بضع ثوانٍ. هذا مقدار ما قد تفقده.
  - en: Leave the desktop app or `marsad serve` running, or install the systemd service. Nothing is saved while none of them runs.
    ar: اترك تطبيق سطح المكتب أو `marsad serve` يعمل، أو ثبّت خدمة systemd. لا يُحفظ شيء ما لم يعمل أحدها.
  - en: Run a **Restore test**. It also restores to a random second.
    ar: نفّذ **اختبار الاستعادة**، فهو يستعيد أيضًا إلى ثانية عشوائية.
    go: '#/runbooks/backup.drill?set=newest'
commands:
  - run: marsad backups continuous on
    en: Turns it on for the connection.
    ar: يفعّله لملف الاتصال.
  - run: marsad backups continuous unit
    en: Prints a systemd service, and the commands that install it.
    ar: يطبع خدمة systemd وأوامر تثبيتها.
  - run: marsad backups continuous status
    en: Shows the RPO of each database.
    ar: يعرض قيمة RPO لكل قاعدة بيانات.
trouble:
  - en: The switch is refused. The connection needs a backup store, and must allow changes while you turn it on.
    ar: رُفض التفعيل. يحتاج ملف الاتصال إلى مخزن نسخ، ويجب أن يسمح بالتغييرات وقت التفعيل.
  - en: The RPO grows. The error below the switch says why, such as a full store or a server that cannot be reached.
    ar: تزداد قيمة RPO. تذكر رسالة الخطأ تحت الخيار السبب، كامتلاء المخزن أو تعذّر الوصول إلى خادم.
  - en: The store keeps growing. Without a retention policy, everything is kept.
    ar: يكبر المخزن باستمرار. من دون سياسة احتفاظ يُحتفظ بكل شيء.
next: [restore-to-a-moment, retention]
more: [docs/continuous-backup.md]
keywords: [continuous backup, RPO, recovery point objective, replication stream, oplog tailing]
