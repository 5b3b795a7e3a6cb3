minutes: 6
lights: [visitor, nginx]
title: { en: Begin with the visitor, ar: ابدأ من الزائر }
text:
  en: |
    Without monitoring, your customers tell you when the shop is broken. **Monitoring** means reading measurements, called **metrics**, at regular intervals and keeping them. Servers offer hundreds of metrics, but four questions cover the health of almost any service:

    - **Latency**: how long do responses take?
    - **Errors**: what share of the requests fails?
    - **Traffic**: how many requests arrive each second? This is also called throughput.
    - **Saturation**: how full is the resource that runs out first, such as memory, disk or connections?

    Slow responses and errors are **symptoms**, because visitors feel them. A low hit rate or a lagging replica is a possible **cause**. Symptoms tell you that you must act, and causes tell you where.

    ::picture symptom-and-causes

    The simplest monitor is a **probe**, which requests what a visitor would request and records the status and the time. The example probes three URLs through nginx.

    ::example probe

    All three respond with `200`, but they prove different things. `/health` shows only that an application process runs. The page may have come from the cache of nginx. Only the last URL reads MongoDB on every request, so only that probe would notice a failed database.
  ar: |
    من دون مراقبة يكون الزبائن هم من يخبرك بتعطل المتجر. **المراقبة** هي قراءة أرقام تسمّى **المقاييس** (metrics) على فترات منتظمة وحفظها. وتقدّم الخوادم مئات المقاييس، لكن أربعة أسئلة تكفي لمعرفة حال أي خدمة تقريبًا:

    - **زمن الاستجابة** (latency): كم تستغرق الردود؟
    - **الأخطاء**: ما نسبة الطلبات التي تفشل؟
    - **الحركة** (traffic): كم طلبًا يصل في الثانية؟ وتسمّى أيضًا الإنتاجية.
    - **التشبّع** (saturation): إلى أي حد امتلأ المورد الذي ينفد أولًا، كالذاكرة أو القرص أو الاتصالات؟

    البطء والأخطاء **أعراض**، لأن الزوار يشعرون بها. أما انخفاض نسبة hit rate أو تأخّر عقدة replica فهو **سبب** محتمل. الأعراض تقول إن عليك أن تتصرف، والأسباب تقول أين.

    ::picture symptom-and-causes

    أبسط أشكال المراقبة **فحص خارجي** (probe) يطلب ما يطلبه الزائر ويسجّل الحالة والمدة. يفحص المثال ثلاثة عناوين عبر nginx.

    ::example probe

    ردّت الثلاثة بالحالة `200`، لكن ما تثبته مختلف. فالعنوان `/health` لا يثبت إلا أن إحدى عمليات التطبيق تعمل. والصفحة ربما جاءت من نسخة nginx المحفوظة. والعنوان الأخير وحده يقرأ من MongoDB في كل طلب، فهو وحده الذي يكشف تعطل قاعدة البيانات.
mistake:
  en: Monitoring only whether the processes run. Every process can be up while no customer can place an order.
  ar: الاكتفاء بمراقبة بقاء العمليات قيد التشغيل. فقد تعمل كلها ولا يستطيع أي زبون أن يشتري.
slides:
  - boxes:
      rows:
        - a: { say: { en: "Latency\nhow long?", ar: "زمن الاستجابة\nكم يطول؟" }, tone: bad }
          b: { say: { en: "Errors\nwhat share fails?", ar: "الأخطاء\nما نسبة الفشل؟" }, tone: bad }
        - c: { en: "Traffic\nhow many requests?", ar: "الحركة\nكم عدد الطلبات؟" }
          d: { en: "Saturation\nhow full?", ar: "التشبّع\nما مقدار الامتلاء؟" }
    say:
      en: Servers offer hundreds of **metrics**. Four questions cover the health of almost any service.
      ar: تقدّم الخوادم مئات **المقاييس**. وتكفي أربعة أسئلة لمعرفة حال أي خدمة تقريبًا.
  - picture: symptom-and-causes
    title: { en: Symptoms and causes, ar: الأعراض والأسباب }
    say:
      en: Visitors feel **symptoms**, which tell you that you must act. **Causes** tell you where.
      ar: يشعر الزوار **بالأعراض**، وهي تخبرك أن عليك التصرف. أما **الأسباب** فتخبرك أين.
  - example: probe
    title: { en: Ask what a visitor would ask, ar: اطلب ما يطلبه الزائر }
    say:
      en: A **probe** records the status and the time. Which of these three would notice a failed database?
      ar: يسجّل **الفحص الخارجي** الحالة والزمن. أي هذه الثلاثة يكشف تعطّل قاعدة البيانات؟
notes:
  en: Start a light load in the Shop tab now, so that the charts have a history later. Collect metrics from the class and sort them. CPU usage and hit rate are causes, while failed checkouts and p95 are symptoms.
  ar: شغّل الآن حملًا خفيفًا من تبويب «المتجر» ليكون للمخططات تاريخ لاحقًا. اجمع مقاييس من المتدربين وصنّفها. استهلاك المعالج ونسبة hit rate سببان، وفشل الدفع وp95 عَرَضان.
pictures:
  symptom-and-causes:
    caption:
      en: Many causes lead to the same two symptoms.
      ar: أسباب كثيرة تؤدي إلى العَرَضين نفسيهما.
    boxes:
      rows:
        - slow: { say: { en: Slow responses, ar: ردود بطيئة }, tone: bad }
          errors: { say: { en: Errors, ar: أخطاء }, tone: bad }
        - a: { en: Low hit rate, ar: انخفاض hit rate }
          b: { en: Missing index, ar: فهرس مفقود }
          c: { en: Full memory, ar: ذاكرة ممتلئة }
          d: { en: No primary, ar: غياب الـ primary }
      arrows: [{ from: a, to: slow }, { from: b, to: slow }, { from: c, to: errors }, { from: d, to: errors }]
examples:
  probe:
    shell: |
      for path in health index.html api/customers/customer-00349/orders; do
        curl -s -o /dev/null --max-time 10 \
          -w "%{http_code}  %{time_total} s  /$path\n" http://{{nginx}}/$path
      done
    slow: true
    expect: ['^200 .*/health', '^200 .*/index.html', '^200 .*/orders']
