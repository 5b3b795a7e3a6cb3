chapter: runs
order: 1
screens: [runbooks, runs]
title:
  en: Run a runbook
  ar: تنفيذ runbook
when:
  en: Whenever you change something. A runbook shows its plan first, does exactly that, and checks the result.
  ar: كلما أردت تغيير شيء. يعرض الـ runbook خطته أولًا، وينفّذها كما هي، ثم يتأكد من النتيجة.
steps:
  - en: Open **Runbooks**, choose or search for one, and fill in its fields. If a button has filled them in, **Options** shows them.
    ar: افتح **الـ runbooks**، واختر واحدًا، واملأ حقوله. وإن ملأها زر عنك فتجدها في **الخيارات**.
    go: '#/runbooks'
  - en: Read the outcome, the warnings and **What will change**. **Exact commands** lists every command.
    ar: اقرأ النتيجة والتحذيرات و**ما الذي سيتغير**. تجد كل الأوامر في **الأوامر بنصّها**.
  - en: If you are unsure, press **Dry run** or **Rehearse in a lab**. Neither changes your servers.
    ar: إن لم تكن متأكدًا فاضغط **محاكاة (dry run)** أو **تجربة في المختبر**. لا يغيّر أي منهما خوادمك.
  - en: Give a reason, and start. The tab **Runs** keeps its steps and its report.
    ar: اذكر السبب وابدأ. يحتفظ تبويب **عمليات التنفيذ** بالخطوات والتقرير.
    go: '#/runs'
commands:
  - run: marsad runbooks
    en: Lists the runbooks with their parameters.
    ar: يسردها مع مدخلاتها.
  - run: marsad plan <runbook>
    en: Shows the plan, and changes nothing.
    ar: يعرض الخطة ولا يغيّر شيئًا.
  - run: marsad run <runbook> --reason <why>
    en: Runs it.
    ar: ينفّذه.
trouble:
  - en: The servers have changed since the plan was made, so nothing starts. Review the differences, and press **Use the new plan**.
    ar: تغيّرت الخوادم بعد وضع الخطة، فلا يبدأ شيء. اقرأ الفروق ثم اضغط **استخدام الخطة الجديدة**.
  - en: Somebody else holds the lease on these servers. Wait, or ask them. Take over only if their console is no longer running.
    ar: يعمل شخص آخر على هذه الخوادم. انتظر أو اسأله. لا تنقل القفل إليك إلا إذا توقف مرصد لديه.
next: [allow-changes, resume-a-run]
more: [docs/runbooks.md]
