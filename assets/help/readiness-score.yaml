chapter: ready
order: 1
screens: ['readiness', 'readiness?tab=scorecard']
title:
  en: Find out how ready you are, and raise the score
  ar: معرفة مدى الجاهزية ورفع الدرجة
when:
  en: Before you go live, and after every major change. Marsad only reads the servers, so a read-only connection is enough.
  ar: قبل الإطلاق، وبعد كل تغيير كبير. يقرأ مرصد الخوادم فقط، لذا يكفي ملف اتصال للقراءة فقط.
steps:
  - en: Open **Scorecard**. The total is the average of the ten areas. It is a range if some points could not be checked.
    ar: افتح **بطاقة الجاهزية**. الدرجة هي متوسط المجالات العشرة. وتظهر على شكل مدى إذا تعذّرت قراءة بعض البنود.
    go: '#/readiness?tab=scorecard'
  - en: Choose an area. Each point shows its evidence and when it was read. A missing point links to the plan that earns it.
    ar: اختر مجالًا. يذكر كل بند ما قُرئ ووقت قراءته. والبند الناقص يقودك إلى الخطة التي تحققه.
  - en: After the change, press **Read again**. The history below lists the points that changed.
    ar: بعد التغيير اضغط **إعادة القراءة**. يعرض السجل في الأسفل البنود التي تغيّرت.
  - en: To share the result, press **Page for managers** and choose a language. You get a one-page PDF.
    ar: لمشاركة النتيجة اضغط **صفحة للإدارة** واختر اللغة. تحصل على ملف PDF من صفحة واحدة.
commands:
  - run: marsad scorecard
    en: Computes the score and lists what is missing.
    ar: يقرأ البطاقة ويعرض ما ينقص.
  - run: marsad scorecard --pdf readiness.pdf
    en: Also writes the page for managers.
    ar: يكتب صفحة الإدارة أيضًا.
  - run: marsad scorecard --min 7
    en: Exits with code 8 if the score is lower.
    ar: يخرج بالرمز 8 إذا كانت الدرجة أقل من ذلك.
trouble:
  - en: A point is unknown. Its evidence names the missing privilege or server. It earns nothing until it can be checked.
    ar: أحد البنود غير معروف. يذكر نصّه الصلاحية الناقصة أو الخادم الذي لم يُجب. ولا يضيف شيئًا حتى يُقرأ.
  - en: The score fell although nothing changed. Some evidence has expired. Read the scorecard again, then repeat the backup or restore test that it names.
    ar: انخفضت الدرجة مع أن شيئًا لم يتغيّر. السبب أن بعض الإثباتات صار قديمًا. أعد قراءة البطاقة، ثم كرّر النسخ أو الاختبار الذي تذكره.
more: [docs/readiness/scorecard.md]
keywords: [scorecard]
