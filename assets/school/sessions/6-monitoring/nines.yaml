minutes: 6
lights: [visitor]
title: { en: What the nines cost, ar: ثمن التسعات }
text:
  en: |
    **Availability** is the share of time, or of requests, for which the service works. No system reaches 100 %, so a team agrees on a target, called a **service level objective (SLO)**. An example is that 99.9 % of the requests succeed over 30 days.

    The failures that the target still allows are the **error budget**. The example converts three targets into minutes of outage in 30 days, and into MongoDB elections of 12 seconds each.

    ::example budget

    Each additional nine divides the budget by ten. At 99.9 %, one outage that a person repairs uses up most of the month. At 99.99 %, nobody can wake up, log in and repair anything in time, so every common failure must be handled by an automatic failover.

    ::picture one-outage

    The budget also guides decisions. While some is left, you can deploy and experiment. When it is spent, reliability comes before new features. Remember that parts in a chain multiply: a request that needs three independent parts of 99.9 % each succeeds only about 99.7 % of the time.
  ar: |
    **التوافر** (availability) هو نسبة الوقت، أو نسبة الطلبات، التي تعمل فيها الخدمة. ولا يبلغ أي نظام 100 %، فيتفق الفريق على رقم يسمّى **هدف مستوى الخدمة (SLO)**، كأن ينجح 99.9 % من الطلبات خلال 30 يومًا.

    والفشل الذي يبقى مسموحًا ضمن الهدف هو **ميزانية الأخطاء** (error budget). يحوّل المثال ثلاثة أهداف إلى دقائق انقطاع في 30 يومًا، وإلى عدد من انتخابات MongoDB مدة كل منها 12 ثانية.

    ::example budget

    كل تسعة إضافية تقسم الميزانية على عشرة. فعند 99.9 % يستهلك انقطاع واحد يصلحه إنسان معظم ميزانية الشهر. وعند 99.99 % لا يستطيع أحد أن يستيقظ ويسجّل دخوله ويصلح شيئًا في الوقت المتاح، فلا بد أن يعالج failover تلقائي كل عطل شائع.

    ::picture one-outage

    وتوجّه الميزانية القرارات أيضًا. فما دام فيها بقية جاز لك أن تنشر وتجرّب، وإذا نفدت تقدّمت الموثوقية على الميزات الجديدة. وتذكّر أن توافر الأجزاء المتسلسلة يُضرب بعضه في بعض: فالطلب الذي يحتاج إلى ثلاثة أجزاء مستقلة، توافر كل منها 99.9 %، لا ينجح إلا في نحو 99.7 % من الوقت.
mistake:
  en: Promising 99.99 % because it sounds good, while the platform has a single load balancer. One restart of that machine can spend the whole month's budget.
  ar: الوعد بتوافر 99.99 % لأنه رقم جميل، وليس في المنصة إلا load balancer واحد. فإعادة تشغيل ذلك الجهاز مرة واحدة قد تستهلك ميزانية الشهر كلها.
slides:
  - example: budget
    say:
      en: An **SLO** is the target that a team agrees on. The failures that it still allows are the **error budget**.
      ar: '**SLO** هو الهدف الذي يتفق عليه الفريق. وما يسمح به من فشل هو **ميزانية الأخطاء**.'
  - picture: one-outage
    title: { en: One outage can spend the budget, ar: انقطاع واحد قد يستنفد الميزانية }
    say:
      en: While some budget is left, deploy and experiment. When it is spent, reliability comes first.
      ar: ما دام في الميزانية بقية فانشر وجرّب. وإذا نفدت فالموثوقية أولًا.
notes:
  en: Let the class guess the minutes for each target before you run the example. Then ask how long their last outage lasted, and which target that month still met.
  ar: دع المتدربين يخمّنون دقائق كل هدف قبل تشغيل المثال. ثم اسألهم كم دام آخر انقطاع عندهم، وأي هدف بقي محقَّقًا في ذلك الشهر.
pictures:
  one-outage:
    caption:
      en: An outage of 30 minutes fits into the monthly budget of three nines, but not of four.
      ar: انقطاع مدته 30 دقيقة تتسع له ميزانية شهر بثلاث تسعات، ولا تتسع له بأربع.
    bars:
      - { label: 99.9 %, parts: [{ size: 43, say: { en: 43 minutes, ar: 43 دقيقة }, tone: good }] }
      - { label: 99.99 %, parts: [{ size: 4, say: { en: 4 minutes, ar: 4 دقائق }, tone: good }] }
      - label: { en: One outage, ar: انقطاع واحد }
        parts:
          - { size: 10, say: { en: Notice and log in, ar: الانتباه والدخول }, tone: warn }
          - { size: 20, say: { en: Find and repair, ar: التشخيص والإصلاح }, tone: bad }
examples:
  budget:
    js: |
      for (const target of [99, 99.9, 99.99]) {
        const minutes = 30 * 24 * 60 * (1 - target / 100);
        const elections = Math.floor(Math.round(minutes * 60) / 12);
        console.log(`${target} %: ${minutes.toFixed(1)} minutes, ${elections} elections`);
      }
    expect: ['^99 %: 432.0 minutes', '^99.9 %: 43.2 minutes', '^99.99 %: 4.3 minutes, 21 elections']
