exercise: monitoring.alerts
session: 6
number: 1
title: { en: 'A dashboard, and alerts that fire and stay quiet', ar: لوحة مراقبة وتنبيهات تنطلق عند العطل وتسكت دونه }
minutes: 40
lab: { shape: minimal, load: shop }
goal:
  en: Build a dashboard for the connection "Class lab". Then write three alert rules for it. They watch the time that Redis needs to answer, its clients, and its memory. Marsad then breaks the lab three times. Each rule must fire at its fault, and none without one.
  ar: ابنِ لوحة مراقبة لملف الاتصال «مختبر الصف»، ثم اكتب له ثلاث قواعد تنبيه تراقب زمن رد Redis وعملاءه وذاكرته. بعدها يعطّل مرصد المختبر ثلاث مرات. يجب أن تنطلق كل قاعدة عند عطلها، وألا تنطلق أي منها دون عطل.
faults:
  - { act: dashboard.set, with: { figures: '' } }
steps:
  - id: dashboard
    title: { en: A dashboard answers five questions, ar: تجيب لوحة المراقبة عن خمسة أسئلة }
    how:
      en: In Recorder, choose "my dashboard". Add a chart each for latency, errors, traffic, saturation and the hit rate. Take figures of Redis or of MongoDB, six at most. The charts show the lab under the load of the shop.
      ar: اختر «لوحتي» في سجل الأحداث. أضف مخططًا لكل من زمن الاستجابة والأخطاء والحركة والتشبّع والـ hit rate. خذ أرقامًا من Redis أو من MongoDB، ستة على الأكثر. تعرض المخططات المختبر تحت حمل المتجر.
    open: recorder?figures=own&last=300000
    check:
      - { reading: dashboard.unanswered, is: 0 }
      - { reading: dashboard.charts, at-most: 6 }
    wrong:
      - when: { reading: dashboard.charts, above: 6 }
        say:
          en: Your dashboard has more than six charts. In an outage nobody scrolls. Keep one chart for each question.
          ar: في لوحتك أكثر من ستة مخططات، ولا أحد يمرّر الصفحة وقت العطل. أبقِ مخططًا واحدًا لكل سؤال.
      - when: [{ reading: dashboard.charts, at-least: 5 }, { reading: dashboard.unanswered, above: 0 }]
        say:
          en: You have enough charts, but a question has none. A fault of that kind would stay unseen. The page of the exercise names the question.
          ar: لديك ما يكفي من المخططات، لكن سؤالًا بقي بلا مخطط، فلن ترى عطلًا من نوعه. تجد السؤال في صفحة التمرين.
    hints:
      - en: Latency is a time, and traffic is a count per second. Saturation is something that can get full, such as memory.
        ar: زمن الاستجابة مدة، والحركة عدد في الثانية. والتشبّع شيء يمكن أن يمتلئ، كالذاكرة.
        costs: 5
      - en: 'These five will do: "Redis: response time to Marsad", "Redis: errors as a share of commands", "Redis: commands per second", "Redis: memory in use" and "Redis: hit rate".'
        ar: 'تكفي هذه الخمسة من أرقام Redis: «زمن الرد على مرصد» و«نسبة الأخطاء إلى الأوامر» و«الأوامر في الثانية» و«الذاكرة المستخدمة» والـ hit rate.'
        costs: 5
  - id: arranged
    title: { en: Symptoms stand before causes, ar: الأعراض قبل الأسباب }
    how:
      en: Move the charts with their arrows. What a visitor feels comes first, and what may explain it follows. Look at the dashboard again at each fault of this exercise.
      ar: حرّك المخططات بأسهمها. يأتي أولًا ما يشعر به الزائر، ثم ما قد يفسّره. عُد إلى اللوحة عند كل عطل في هذا التمرين.
    open: recorder?figures=own&last=300000
    check:
      - { reading: dashboard.causes-first, is: 0 }
      - { reading: dashboard.unanswered, is: 0 }
    within: 15 s
    wrong:
      - when: { reading: dashboard.unanswered, above: 0 }
        say:
          en: A question has lost its chart. Add it again.
          ar: فقد أحد الأسئلة مخططه. أضفه من جديد.
      - when: { reading: dashboard.causes-first, above: 0 }
        say:
          en: A cause stands before a symptom. No visitor feels a hit rate or a count of commands. They explain slow or failed answers, so they stand behind them.
          ar: يسبق سببٌ أحد الأعراض. لا يشعر الزائر بالـ hit rate ولا بعدد الأوامر. هما يفسّران بطء الردود أو فشلها، فمكانهما بعدها.
    hints:
      - en: Latency and errors are the symptoms. Move their charts to the start.
        ar: زمن الاستجابة والأخطاء هما الأعراض. قدّم مخططاتهما إلى البداية.
        costs: 5
  - id: rules
    title: { en: Three rules are saved, ar: حُفظت ثلاث قواعد }
    how:
      en: 'Add a rule for each of "Redis: response time to Marsad", "Redis: clients" and "Redis: memory in use". The form shows the current value: set the limit clearly above it. Set "For minutes" to 0, because these faults are short.'
      ar: 'أضف قاعدة لكل من «Redis: زمن الرد على مرصد» و«Redis: العملاء» و«Redis: الذاكرة المستخدمة». يعرض النموذج القيمة الحالية، فاجعل الحد أعلى منها بوضوح. واجعل «مدة بالدقائق» 0، لأن هذه الأعطال قصيرة.'
    open: alerts
    check:
      - { reading: alerts.rules, of: redis.answerMs, at-least: 1 }
      - { reading: alerts.rules, of: redis.clients, at-least: 1 }
      - { reading: alerts.rules, of: redis.usedMemoryBytes, at-least: 1 }
    wrong:
      - when:
          [
            { reading: alerts.rules.everywhere, of: redis.answerMs, above: 0 },
            { reading: alerts.rules, of: redis.answerMs, is: 0 },
          ]
        say:
          en: Your rule is for all connections, so it would judge your real servers too. Write one for the class lab alone.
          ar: قاعدتك لكل ملفات الاتصال، فستحكم على خوادمك الحقيقية أيضًا. اكتب قاعدة لمختبر الصف وحده.
    hints:
      - en: Your own rules are on the Alerts screen. Each has a figure, a limit and a connection.
        ar: قواعدك في شاشة التنبيهات. لكل قاعدة مقياس وحد وملف اتصال.
        costs: 5
  - id: quiet
    title: { en: No rule fires on healthy servers, ar: لا تنطلق أي قاعدة والخوادم سليمة }
    how:
      en: Wait 10 s. If a rule fires now, raise its limit.
      ar: انتظر 10 s. وإن انطلقت قاعدة الآن فارفع حدها.
    open: alerts
    check: { reading: alerts.firing, is: 0 }
    for: 10 s
    wrong:
      - when: { reading: alerts.firing, above: 0 }
        say:
          en: A rule fires although nothing is broken. People learn to ignore such an alert. Put its limit above the usual value.
          ar: تنطلق قاعدة ولا عطل في شيء. يتعلم الناس تجاهل تنبيه كهذا. اجعل حدها أعلى من القيمة المعتادة.
  - id: slow
    title: { en: A slow network fires its rule, ar: تُطلق الشبكة البطيئة قاعدتها }
    how:
      en: The network to Redis is slow now. Look at the value beside your rule. If the rule stays quiet, replace it by one with a lower limit.
      ar: صارت الشبكة إلى Redis بطيئة. انظر إلى القيمة بجانب قاعدتك. إن بقيت القاعدة ساكتة فضع مكانها قاعدة حدها أقل.
    open: alerts
    first: [{ fault: slow-network, on: redis-1 }]
    check: { reading: alerts.firing, of: redis.answerMs, at-least: 1 }
    for: 5 s
    within: 10 s
    wrong:
      - when: { reading: alerts.firing, of: redis.answerMs, is: 0 }
        say:
          en: Redis answers slowly, and your rule stays quiet. Its limit is too high.
          ar: يرد Redis ببطء وقاعدتك ساكتة. حدها أعلى مما ينبغي.
    hints:
      - en: A healthy Redis answers within a few milliseconds. Try a limit of 100 ms.
        ar: يرد Redis السليم في أجزاء قليلة من الثانية. جرّب حدًا قدره 100 ms.
        costs: 5
  - id: flood
    title: { en: A flood of connections fires its rule, ar: يُطلق سيل الاتصالات قاعدته }
    how:
      en: A worker now opens connections and never closes them. Look at the number of clients. The limit must lie between the usual value and this one.
      ar: يفتح أحد البرامج الآن اتصالات ولا يغلقها. انظر إلى عدد العملاء. يجب أن يقع الحد بين القيمة المعتادة وهذه القيمة.
    open: alerts
    first: [{ act: lab.undo }, { fault: connection-flood, on: redis-1 }]
    check: { reading: alerts.firing, of: redis.clients, at-least: 1 }
    for: 5 s
    within: 10 s
    wrong:
      - when: { reading: alerts.firing, of: redis.clients, is: 0 }
        say:
          en: Redis has hundreds of clients, and your rule stays quiet. It must fire before Redis turns clients away.
          ar: لدى Redis مئات العملاء وقاعدتك ساكتة. يجب أن تنطلق قبل أن يبدأ Redis برفضهم.
  - id: memory
    title: { en: Full memory fires its rule, ar: تُطلق الذاكرة الممتلئة قاعدتها }
    how:
      en: An export now fills the memory of Redis. Look at the memory in use. The limit must lie between the usual value and this one.
      ar: يملأ تصديرٌ ذاكرة Redis الآن. انظر إلى الذاكرة المستخدمة. يجب أن يقع الحد بين القيمة المعتادة وهذه القيمة.
    open: alerts
    first: [{ act: lab.undo }, { fault: full-memory, on: redis-1 }]
    check: { reading: alerts.firing, of: redis.usedMemoryBytes, at-least: 1 }
    for: 5 s
    within: 10 s
    wrong:
      - when: { reading: alerts.firing, of: redis.usedMemoryBytes, is: 0 }
        say:
          en: Redis refuses writes, and your rule stays quiet. Its limit must lie below `maxmemory`.
          ar: يرفض Redis الكتابة وقاعدتك ساكتة. يجب أن يكون حدها أقل من `maxmemory`.
  - id: quiet-again
    title: { en: All three are quiet again, ar: سكتت القواعد الثلاث من جديد }
    how:
      en: All faults are undone. Your rules must go quiet with the limits that they have now.
      ar: أُزيلت الأعطال كلها. يجب أن تسكت قواعدك بحدودها الحالية.
    open: alerts
    first: [{ act: lab.undo }]
    check:
      - { reading: alerts.firing, is: 0 }
      - { reading: alerts.rules, at-least: 3 }
    for: 5 s
    within: 10 s
    wrong:
      - when: { reading: alerts.firing, above: 0 }
        say:
          en: The fault is over, and a rule still fires. You lowered its limit into the usual values.
          ar: انتهى العطل وما زالت قاعدة تنطلق. لقد خفضت حدها إلى مستوى القيم المعتادة.
solutions:
  - name: between-usual-and-broken
    passes: true
    do:
      - act: dashboard.set
        with: { figures: redis.answerMs redis.errorShare redis.opsPerSecond redis.usedMemoryBytes redis.hitRatio }
      - { act: alerts.rule, with: { figure: redis.answerMs, side: above, limit: 100 } }
      - { act: alerts.rule, with: { figure: redis.clients, side: above, limit: 150 } }
      - { act: alerts.rule, with: { figure: redis.usedMemoryBytes, side: above, limit: 9000000 } }
  - name: blind-to-errors
    passes: false
    stops-at: dashboard
    says: a question has none
    do:
      - act: dashboard.set
        with: { figures: redis.answerMs mongo.responseMs redis.opsPerSecond redis.usedMemoryBytes redis.hitRatio }
  - name: hit-rate-first
    passes: false
    stops-at: arranged
    says: A cause stands before a symptom
    do:
      - act: dashboard.set
        with: { figures: redis.hitRatio redis.answerMs redis.errorShare redis.opsPerSecond redis.usedMemoryBytes }
  - name: cries-wolf
    passes: false
    stops-at: quiet
    says: although nothing is broken
    do:
      - act: dashboard.set
        with: { figures: mongo.errorShare mongo.responseMs mongo.opsPerSecond redis.clients cluster.hitRatio }
      - { act: alerts.rule, with: { figure: redis.answerMs, side: above, limit: 100 } }
      - { act: alerts.rule, with: { figure: redis.clients, side: above, limit: 1 } }
      - { act: alerts.rule, with: { figure: redis.usedMemoryBytes, side: above, limit: 9000000 } }
