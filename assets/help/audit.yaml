chapter: watch
order: 6
screens: [audit]
title:
  en: See who changed what
  ar: معرفة من غيّر ماذا
when:
  en: You need to know who ran a runbook or changed a connection, or an auditor asks for it.
  ar: تريد معرفة من نفّذ runbook أو غيّر ملف اتصال، أو يطلب ذلك مدقق.
steps:
  - en: Open **History**, then the tab **Audit log**.
    ar: افتح **السجلات** ثم تبويب **سجل التدقيق**.
    go: '#/audit'
  - en: Search by text, person or time. Select an entry to see its reason, the state before, the plan, and what Marsad read after the run.
    ar: ابحث بالكلمات أو الشخص أو الوقت. اختر قيدًا لترى سببه، وما كان قبله، والخطة، وما قرأه مرصد بعد التنفيذ.
  - en: Export the results as JSON, CSV or PDF.
    ar: صدّر ما وجدته بصيغة JSON أو CSV أو PDF.
commands:
  - run: marsad audit --search failover
    en: Lists the entries that contain the word.
    ar: يسرد القيود التي فيها هذه الكلمة.
  - run: marsad audit verify
    en: Verifies that nobody has tampered with the log, or with the chain of another console.
    ar: يتأكد من أن أحدًا لم يعبث بالسجل ولا بسلسلة مرصد آخر.
trouble:
  - en: The log has been altered. Find out why, then press **Start a new log**. The damaged log is kept.
    ar: عُبث بالسجل. اعرف السبب ثم اضغط **بدء سجل جديد**. يبقى السجل التالف محفوظًا.
  - en: A change is missing. The log records only what was done through Marsad, on this machine or on a console that shares a backup store with it.
    ar: ينقص تغيير. لا يحوي السجل إلا ما جرى عبر مرصد، على هذا الجهاز أو على جهاز يشاركه مخزن النسخ الاحتياطية.
keywords: [audit trail]
more: [docs/runbooks.md#what-a-run-can-rely-on]
