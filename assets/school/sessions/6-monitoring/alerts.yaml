minutes: 8
lights: [redis-primaries, mongo-primary]
title: { en: Writing an alert rule, ar: كتابة قاعدة تنبيه }
text:
  en: |
    Nobody watches a dashboard at night, so an **alert** must call a person when something needs doing. Its rule has four parts: a metric, a **threshold**, how long the metric must stay beyond it, and who is told.

    | Condition | Duration | Action |
    | --- | --- | --- |
    | p95 above 100 ms | 10 minutes | **Notify** the team, who look at it during working hours. |
    | Errors above 1 % | 3 minutes | **Page** the person on call, even at night. |
    | Availability below 99.9 % | The last 30 days | **Escalate** to the owner of the service. |

    Set the threshold clearly above the usual value, and below the value at which harm begins. The duration filters out short spikes. The example runs the second rule over twelve minutes of error rates, with and without a duration.

    ::example duration

    Without a duration, the rule pages three times, twice for spikes that ended by themselves. With three minutes, it pages once, for the real fault. The price is that it does so two minutes later.

    ::picture pending

    Marsad has built-in rules for the common faults. Add yours on the **Alerts** screen under **Your own rules**, for one connection at a time; the form shows the current value. Then test each rule twice: it must fire when you cause the fault, and stay quiet when you do not.
  ar: |
    لا أحد يتابع لوحة المراقبة ليلًا، فلا بد من **تنبيه** يستدعي إنسانًا حين يلزم فعل شيء. ولقاعدته أربعة أجزاء: مقياس، و**حدّ** (threshold)، ومدة بقاء المقياس خارج الحد، ومن يُبلَّغ.

    | الشرط | المدة | الإجراء |
    | --- | --- | --- |
    | p95 فوق 100 ms للطلب | 10 دقائق | **إشعار** للفريق، يُنظر فيه في ساعات العمل. |
    | الأخطاء فوق 1 % من الطلبات | 3 دقائق | **استدعاء** المناوب (page)، ولو ليلًا. |
    | التوافر دون 99.9 % من الطلبات | آخر 30 يومًا | **تصعيد** إلى المسؤول عن الخدمة. |

    ضع الحد فوق القيمة المعتادة بوضوح، ودون القيمة التي يبدأ عندها الضرر. أما المدة فتستبعد القفزات العابرة. يطبّق المثال القاعدة الثانية على نسب الأخطاء في اثنتي عشرة دقيقة، مرة دون مدة ومرة معها.

    ::example duration

    من دون مدة تستدعي القاعدة المناوب ثلاث مرات، منها مرتان لقفزتين زالتا من تلقاء نفسيهما. ومع ثلاث دقائق تستدعيه مرة واحدة للعطل الحقيقي، وثمن ذلك أنها تتأخر دقيقتين.

    ::picture pending

    في مرصد قواعد مدمجة للأعطال الشائعة. وتضيف قواعدك في شاشة **التنبيهات** تحت **قواعدك**، لكل ملف اتصال على حدة، ويعرض لك النموذج القيمة الحالية. ثم اختبر كل قاعدة مرتين: يجب أن تنطلق حين تُحدث العطل، وأن تصمت حين لا تُحدثه.
mistake:
  en: Setting the threshold so close to the usual value that the rule fires every day. People learn to ignore it, and then ignore the real alert too.
  ar: وضع الحد قريبًا من القيمة المعتادة حتى تنطلق القاعدة كل يوم. فيتعلم الناس تجاهلها، ثم يتجاهلون التنبيه الحقيقي أيضًا.
slides:
  - picture: pending
    say:
      en: 'An **alert** rule has four parts: a metric, a **threshold**, a duration, and who is told.'
      ar: 'لقاعدة **التنبيه** أربعة أجزاء: مقياس، و**حدّ**، ومدة، ومن يُبلَّغ.'
  - example: duration
    title: { en: A duration filters out spikes, ar: المدة تستبعد القفزات العابرة }
    say:
      en: The rule then pages only for the real fault. The price is that it does so later.
      ar: فلا تستدعي القاعدة أحدًا إلا للعطل الحقيقي. والثمن أنها تتأخر قليلًا.
notes:
  en: Write one rule for the number of Redis clients on the Alerts screen. For each alert that the class proposes, ask what the person who is woken would do. If the answer is nothing, it must not page. The exercise uses a duration of 0 only because its faults last seconds.
  ar: اكتب في شاشة «التنبيهات» قاعدة لعدد عملاء Redis. وعن كل تنبيه يقترحه المتدربون اسأل ماذا سيفعل من يوقظه. فإن لم يكن هناك ما يفعله فلا يجوز أن يوقظه. والمدة في التمرين صفر لأن أعطاله تدوم ثواني فقط.
pictures:
  pending:
    caption:
      en: The rule fires only when the errors last.
      ar: لا تنطلق القاعدة إلا إذا استمرت الأخطاء.
    bars:
      - label: { en: Errors above 1 %, ar: الأخطاء فوق الحد }
        parts:
          - { size: 1 }
          - { size: 1, tone: warn }
          - { size: 2 }
          - { size: 1, tone: warn }
          - { size: 1 }
          - { size: 5, say: { en: A real fault, ar: عطل حقيقي }, tone: warn }
          - { size: 1 }
      - label: { en: The alert, ar: التنبيه }
        parts: [{ size: 8 }, { size: 3, say: { en: Fires, ar: ينطلق }, tone: bad }, { size: 1 }]
examples:
  duration:
    js: |
      const errorPercent = [0.1, 2.5, 0.2, 0.1, 1.8, 0.3, 4, 6, 7, 5, 6, 0.2];

      function pagesAt({ above, minutes }) {
        const pages = [];
        let streak = 0;
        errorPercent.forEach((value, index) => {
          streak = value > above ? streak + 1 : 0;
          if (streak === minutes) pages.push(`minute ${index + 1}`);
        });
        return pages.join(', ');
      }
      console.log('at once:', pagesAt({ above: 1, minutes: 1 }));
      console.log('after 3 minutes:', pagesAt({ above: 1, minutes: 3 }));
    expect: ['^at once: minute 2, minute 5, minute 7$', '^after 3 minutes: minute 9$']
