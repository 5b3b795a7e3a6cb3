chapter: runs
order: 2
screens: [runs]
title:
  en: Resume an interrupted run
  ar: استئناف تنفيذ انقطع
when:
  en: Marsad, its machine or the network failed in the middle of a run. A banner says so at the next start.
  ar: توقف مرصد أو جهازه أو الشبكة في منتصف تنفيذ. يخبرك شريط بذلك عند التشغيل التالي.
steps:
  - en: Press **Recover** in the banner, or open the run in **Runs**. Marsad checks on the servers what was actually done.
    ar: اضغط **اتخاذ القرار** في الشريط، أو افتح التنفيذ من **عمليات التنفيذ**. يسأل مرصد الخوادم عما تم فعلًا.
    go: '#/runs'
  - en: Choose a recovery option. Resuming finishes the run, undoing cleans up what its plan lists, and stopping changes nothing.
    ar: اختر كيف ينتهي. الاستئناف يكمل الباقي، والتراجع يزيل ما لم يكتمل، والإيقاف لا يمس شيئًا.
  - en: A run of another console shows its plan first. If you are asked, compare the console's id with your colleague, and press **Trust this console**.
    ar: إذا كان التنفيذ من جهاز آخر فستظهر خطته أولًا. إن طُلب منك فطابق معرّف الجهاز مع زميلك، ثم اضغط **الوثوق بهذا الجهاز**.
  - en: For a run that was handed over to you, press **Take over and answer**.
    ar: إذا سُلِّم التنفيذ إليك فاضغط **الاستلام والإجابة**.
commands:
  - run: marsad runs ways <run>
    en: Shows each recovery option with its plan.
    ar: يعرض كل خيار مع خطته.
  - run: marsad runs resume <run>
    en: Resumes the run. Finished steps are not repeated.
    ar: يتابع التنفيذ دون تكرار الخطوات المكتملة.
  - run: marsad runs undo <run>
    en: Removes what the run left half done, such as temporary collections. It then plans the undo of the keys and documents that the run has changed.
    ar: يزيل ما تركه التنفيذ غير مكتمل، مثل الـ collections المؤقتة. ثم يخطط للتراجع عما غيّره التنفيذ من مفاتيح ومستندات.
trouble:
  - en: The servers are unreachable. Marsad then offers only the options that are safe in any state. Press **Check again** when they are back.
    ar: تتعذر قراءة الخوادم. لا يعرض مرصد حينها إلا ما هو آمن دون معرفة حالتها. اضغط **السؤال مرة أخرى** عند عودتها.
  - en: The target has changed. Somebody has repeated the job or replaced what the run works on, so it cannot be resumed. Undo or stop it, and press **Plan again** if the job is still needed.
    ar: تغيّر الهدف. كرّر أحدهم العمل أو استبدل ما يعمل عليه التنفيذ، فلا يمكن استئنافه. تراجع عنه أو أوقفه، ثم اضغط **التخطيط من جديد** إن بقيت الحاجة إليه.
more: [docs/runbooks.md#what-a-run-can-rely-on]
