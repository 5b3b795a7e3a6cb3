minutes: 7
lights: [visitor, nginx]
title: { en: Alerts that miss nothing, ar: تنبيهات لا يفوتها شيء }
text:
  en: |
    One fault shows up in every layer above it. If each layer pages, one slow query wakes you three times. Page for the symptom, measured as close to the visitor as possible, and leave the causes to the dashboard.

    ::picture one-page

    The exception is a resource that is running out, such as disk space or the validity of a certificate. Tell somebody days ahead, during working hours, while there is still time to act.

    Alert on shares rather than counts. The example compares the rule "more than 10 errors a second" with the rule "more than 1 % errors".

    ::example share-or-count

    The count fires at noon, when the shop is fine, and stays silent at night, when every request fails. The share is right both times.

    Some failures produce no error at all. A backup job that never starts cannot report that it failed, so alert on the age of its last success, and allow for about two runs. The same goes for monitoring itself: silence may mean that it is down. In Marsad, **Set up notifications…** can send a test message, and can call a heartbeat URL so that another service notices when the calls stop.

    When an alert arrives, press **Acknowledge** to tell the others that you are handling it. An urgent alert that nobody acknowledges escalates after the time that you set.
  ar: |
    يظهر العطل الواحد في كل طبقة فوقه. فإن استدعتك كل طبقة أيقظك استعلام بطيء واحد ثلاث مرات. اجعل الاستدعاء للعَرَض، وقِسه في أقرب نقطة إلى الزائر، واترك الأسباب للوحة المراقبة.

    ::picture one-page

    ويُستثنى المورد الذي يوشك أن ينفد، كمساحة القرص أو مدة صلاحية الشهادة. أخبر به أحدًا قبل أيام، وفي ساعات العمل، ما دام في الوقت متسع.

    وابنِ التنبيه على النسبة لا على العدد. يقارن المثال قاعدة «أكثر من 10 أخطاء في الثانية» بقاعدة «الأخطاء فوق 1 %».

    ::example share-or-count

    قاعدة العدد تنطلق ظهرًا والمتجر بخير، وتصمت ليلًا وكل الطلبات تفشل. أما قاعدة النسبة فتصيب في الحالتين.

    وبعض الأعطال لا ينتج عنه أي خطأ. فمهمة النسخ الاحتياطي التي لا تبدأ لا تبلّغ عن فشلها، ولذلك نبّه على عمر آخر نجاح لها، وأمهلها نحو دورتين. وينطبق هذا على المراقبة نفسها، فقد يعني صمتها أنها متوقفة. ومن **إعداد الإشعارات…** يرسل مرصد رسالة اختبار، ويرسل نبضة دورية إلى عنوان تحدده لتلاحظ خدمة أخرى انقطاعها.

    وحين يصلك تنبيه اضغط **سأتولى الأمر** ليعرف الآخرون أنك تعالجه. والتنبيه العاجل الذي لا يتولاه أحد يُصعَّد بعد المدة التي تحددها.
mistake:
  en: Taking a month without alerts as proof that all is well. Only a test alert that reaches the phone of the person on call proves that the whole path works.
  ar: اعتبار مرور شهر بلا تنبيهات إثباتًا على أن كل شيء بخير. لا يثبت سلامة الطريق كله إلا تنبيه تجريبي يصل إلى هاتف المناوب.
slides:
  - picture: one-page
    say:
      en: Page for the symptom, and leave the causes to the dashboard. Warn days ahead of a resource that is running out.
      ar: استدعِ المناوب للعَرَض، واترك الأسباب للوحة المراقبة. ونبّه قبل أيام من نفاد أي مورد.
  - example: share-or-count
    title: { en: 'Alert on shares, not on counts', ar: نبّه على النسب لا الأعداد }
    say:
      en: Which rule is right at a busy noon, and which at night, when every request fails?
      ar: أي القاعدتين تصيب في زحام الظهر؟ وأيهما تصيب ليلًا حين تفشل كل الطلبات؟
notes:
  en: Read out four alerts and let the class vote on which may wake somebody. CPU at 90 %, a disk that is full in three days, a low hit rate, and 5 % failed checkouts. Only the last one may, and the disk is a task for the morning.
  ar: اقرأ أربعة تنبيهات ودع المتدربين يصوّتون أيها يجوز أن يوقظ أحدًا. معالج مشغول بنسبة 90 %، وقرص يمتلئ بعد ثلاثة أيام، وانخفاض hit rate، وفشل 5 % من عمليات الدفع. الأخير وحده يجوز، والقرص مهمة للصباح.
pictures:
  one-page:
    caption:
      en: One cause appears in three layers, and only the layer nearest to the visitor pages.
      ar: سبب واحد يظهر في ثلاث طبقات، ولا تستدعي المناوب إلا أقربها إلى الزائر.
    boxes:
      rows:
        - { a: MongoDB, b: { en: Application, ar: التطبيق }, c: nginx }
        - d: { say: { en: Dashboard, ar: لوحة المراقبة }, tone: muted }
          e: { say: { en: Page, ar: استدعاء }, tone: bad }
      arrows:
        - { from: a, to: b }
        - { from: b, to: c }
        - { from: a, to: d, dashed: true }
        - { from: b, to: d, dashed: true }
        - { from: c, to: e }
examples:
  share-or-count:
    js: |
      const moments = [
        { name: 'noon', requests: 20_000, errors: 12 },
        { name: 'night', requests: 8, errors: 8 },
      ];
      for (const { name, requests, errors } of moments) {
        const percent = (100 * errors) / requests;
        console.log(name, { percent, countFires: errors > 10, shareFires: percent > 1 });
      }
    expect: ['^noon .*countFires: true, shareFires: false', '^night .*countFires: false, shareFires: true']
