chapter: begin
order: 3
screens: [start]
title:
  en: Try Marsad without servers of your own
  ar: تجربة مرصد بلا خوادم خاصة بك
when:
  en: You want to learn a procedure before you need it. The lab is a real Redis Cluster and a real replica set on this machine.
  ar: تريد تعلّم إجراء قبل أن تحتاج إليه. المختبر Redis Cluster حقيقي وreplica set حقيقي على هذا الجهاز.
steps:
  - en: Open **First steps**, and press **Start the lab**. The lab ends with the console.
    ar: افتح **الخطوات الأولى**، واضغط **تشغيل المختبر**. ينتهي المختبر عند إغلاق مرصد.
  - en: Open **Overview**, choose a replica, and press **Fail over to this replica…**
    ar: افتح **نظرة عامة**، واختر عقدة replica، ثم اضغط **تنفيذ failover إلى عقدة replica هذه…**
    go: '#/fleet'
  - en: Kill a server, and read what the Overview says.
    ar: أنهِ عملية أحد الخوادم، واقرأ ما تقوله النظرة العامة.
    go: '#/fleet'
commands:
  - run: marsad lab start --small
    en: Starts the lab with a tenth of the sample data.
    ar: يشغّل المختبر بعُشر البيانات التجريبية.
  - run: marsad lab restart <port>
    en: Restarts a server that you killed.
    ar: يعيد تشغيل خادم أنهيته.
  - run: marsad lab stop
    en: Stops the lab.
    ar: ينهي المختبر.
trouble:
  - en: A server program is missing. Marsad shows the command that installs it. On Windows, run the lab in WSL 2.
    ar: ينقص برنامج أحد الخوادم. يذكر مرصد الأمر الذي يثبّته. على Windows شغّل المختبر في WSL 2.
next: [first-steps, take-the-course]
more: [docs/lab.md]
