chapter: runs
order: 6
screens: [runbooks]
title:
  en: Let Marsad restart and upgrade servers
  ar: السماح لمرصد بإعادة تشغيل الخوادم وترقيتها
when:
  en: Your servers run under systemd, Docker Compose or Kubernetes, and you want rolling restarts, upgrades and resyncs to run without steps by hand.
  ar: تعمل خوادمك عبر systemd أو Docker Compose أو Kubernetes، وتريد أن تجري إعادة التشغيل والترقية ونسخ الأعضاء من جديد دون خطوات يدوية.
steps:
  - en: Edit the connection. Under **Restarts**, press **Add a host for restarts**, and enter its units or its Compose project.
    ar: عدّل ملف الاتصال. في قسم **إعادة التشغيل** اضغط **أضف مضيفًا لإعادة التشغيل**، وأدخل وحداته أو مشروع Compose الخاص به.
  - en: On Kubernetes, tick **Marsad may restart the pods of this namespace** instead.
    ar: على Kubernetes فعّل بدلًا من ذلك **يُسمح لمرصد بإعادة تشغيل الـ pods في نطاق الأسماء هذا**.
  - en: For an upgrade, first install the package or change the image. On Kubernetes, set the update strategy to `OnDelete` before that.
    ar: للترقية، ثبّت الحزمة أو غيّر الـ image أولًا. وعلى Kubernetes اضبط قبل ذلك استراتيجية التحديث على `OnDelete`.
  - en: Open **Rolling restart of MongoDB** or **Rolling restart of Redis nodes**. For an upgrade, enter the version. Read the commands in the plan, and start the run.
    ar: افتح **إعادة تشغيل أعضاء MongoDB واحدًا واحدًا** أو **إعادة تشغيل عقد Redis واحدة تلو الأخرى**. للترقية أدخل الإصدار. اقرأ الأوامر في الخطة، ثم ابدأ التنفيذ.
    go: '#/runbooks/mongo.restart-members'
commands:
  - run: marsad connections restarts --compose shop
    en: Allows restarts of a Compose project on this machine. The other choices are `--systemd` and `--pods`.
    ar: يسمح بإعادة تشغيل مشروع Compose على هذا الجهاز. والخياران الآخران هما `--systemd` و`--pods`.
  - run: marsad run mongo.restart-members version=8.0
    en: Restarts one member at a time, and checks that each comes back on that version.
    ar: يعيد تشغيل الأعضاء واحدًا بعد الآخر، ويتأكد من عودة كل منها بذلك الإصدار.
trouble:
  - en: The plan is refused, and says why. Correct that, or run it with `by=hand` and restart each server yourself.
    ar: تُرفض الخطة ويظهر السبب. عالجه، أو شغّلها مع `by=hand` وأعد تشغيل كل خادم بنفسك.
  - en: An operator manages the pods. Marsad leaves them alone, and names the resource that you change to have the operator restart them.
    ar: يدير operator الـ pods. لا يمسّها مرصد، ويذكر لك المورد الذي تعدّله ليعيد الـ operator تشغيلها.
next: [resume-a-run, resync-member]
more: [docs/restarts.md]
keywords: [rolling restart, rolling upgrade, systemctl, docker, eviction]
