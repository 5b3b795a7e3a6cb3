chapter: watch
order: 1
screens: [fleet, topology, connections]
title:
  en: See whether all is well
  ar: معرفة هل كل شيء سليم
when:
  en: At the start of a shift, or when somebody says that the application is slow.
  ar: في بداية المناوبة، أو عندما يقول أحدهم إن التطبيق بطيء.
steps:
  - en: Open **Overview**. The line beside the title summarises the state.
    ar: افتح **نظرة عامة**. يلخّص السطر بجانب العنوان الحالة كلها.
    go: '#/fleet'
  - en: Read the problems above the servers, if there are any. Each shows its cause, and a button if a runbook can help.
    ar: اقرأ المشكلات فوق الخوادم إن وُجدت. تذكر كل مشكلة سببها، ومعها زر إن وُجد runbook يساعد.
  - en: Select a server to see its metrics and its runbooks. Of a large cluster only the worst shards are drawn; the tab **Topology** has all of them.
    ar: اختر خادمًا لترى أرقامه والـ runbooks الخاصة به. في الـ cluster الكبير تظهر أسوأ الـ shards فقط، وتجدها كلها في تبويب **البنية**.
    go: '#/topology'
  - en: The tab **All connections** has the health, worst problem, lag and RPO of each connection.
    ar: يعرض تبويب **كل ملفات الاتصال** حالة كل ملف اتصال وأسوأ مشكلاته وتأخّره وRPO الخاص به.
    go: '#/connections'
commands:
  - run: marsad fleet
    en: Prints the Overview. The exit code is 8 if something is critical or cannot be read.
    ar: يطبع النظرة العامة. ينتهي بالرمز 8 عند وجود حالة حرجة أو تعذّر القراءة.
  - run: marsad fleet --all --watch
    en: Keeps one row for each connection up to date.
    ar: يعرض سطرًا لكل ملف اتصال ويحدّثه باستمرار.
  - run: marsad run health.daily
    en: Checks everything once, and saves a report.
    ar: يفحص كل شيء مرة واحدة ويحفظ تقريرًا.
trouble:
  - en: 'A state is unknown. That is neither good nor bad: Marsad could not read it, and says why.'
    ar: 'هناك شيء غير معروف. هذا ليس جيدًا ولا سيئًا: تعذّرت قراءته، ويذكر مرصد السبب.'
  - en: The metrics are dimmed. They are stale, and their age is shown beside them.
    ar: الأرقام باهتة. هي قديمة، وعمرها مكتوب بجانبها.
next: [what-happened, incident]
more: [docs/recorder.md#the-overview]
keywords: [topology, slot map, health check]
