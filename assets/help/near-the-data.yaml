chapter: backups
order: 9
screens: [backups, runs]
title:
  en: Run a backup near the data
  ar: تنفيذ نسخة احتياطية قرب البيانات
when:
  en: The servers are far from this machine, or the backup takes longer than you can keep the console open. The connection needs a bucket, and a jump host or a Kubernetes namespace.
  ar: الخوادم بعيدة عن هذا الجهاز، أو يستغرق النسخ وقتًا لا تستطيع إبقاء مرصد مفتوحًا طواله. يحتاج الاتصال إلى bucket، وإلى مضيف SSH أو namespace في Kubernetes.
steps:
  - en: Install the same version of Marsad on the jump host, or its Helm chart in Kubernetes.
    ar: ثبّت الإصدار نفسه من مرصد على مضيف SSH، أو ثبّت الـ Helm chart الخاص به في Kubernetes.
  - en: Open the plan of a backup, a restore or a restore test. Under **Where to run**, choose **On the jump host** or **In Kubernetes**.
    ar: افتح خطة نسخ أو استعادة أو اختبار استعادة. في **مكان التنفيذ** اختر **على مضيف SSH** أو **في Kubernetes**.
    go: '#/runbooks/backup.take'
  - en: Read the plan and start it. From now on you can close the console.
    ar: اقرأ الخطة وابدأ تنفيذها. يمكنك بعد ذلك إغلاق مرصد.
  - en: Open **Runs** to see it again. **Load runs from Kubernetes** or **Load runs from the jump host** adds the runs that others started there.
    ar: افتح **عمليات التنفيذ** لمتابعته لاحقًا. يضيف زر **جلب عمليات التنفيذ من Kubernetes** أو **جلب عمليات التنفيذ من مضيف SSH** ما بدأه غيرك هناك.
    go: '#/runs'
commands:
  - run: marsad worker values
    en: Prints the connection and its schedules as values of the Helm chart.
    ar: يطبع الاتصال وجداوله على شكل قيم للـ Helm chart.
  - run: marsad run backup.take --on kubernetes --detach
    en: Starts a backup in the cluster, and returns.
    ar: يبدأ نسخة احتياطية في الـ cluster ولا ينتظرها.
  - run: marsad runs follow <run> --on kubernetes
    en: Shows the run again.
    ar: يعرض التنفيذ من جديد.
  - run: marsad run backup.take --on jump-host
    en: Takes a backup on the jump host.
    ar: يأخذ نسخة احتياطية على مضيف SSH.
trouble:
  - en: The run is interrupted, because its pod or the jump host stopped. Open it and resume it.
    ar: انقطع التنفيذ لأن الـ pod أو مضيف SSH توقف. افتحه واستأنفه.
  - en: The chart's connection differs from yours. Upgrade the chart with the values of `marsad worker values`.
    ar: يختلف الاتصال في الـ chart عن اتصالك. حدّث الـ chart بالقيم التي يطبعها `marsad worker values`.
  - en: A backup is not found. A worker sees only buckets, so copy the backup from its folder into the bucket first.
    ar: لم يُعثر على النسخة. لا يرى الـ worker إلا الـ bucket، فانسخها إليه من مجلدها أولًا.
next: [resume-a-run, prove-backup]
keywords: [jump host, bastion, Kubernetes, Helm, CronJob, worker, remote backup]
more: [docs/near-the-data.md]
