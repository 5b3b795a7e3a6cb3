exercise: incident.system-down
session: 9
number: 1
title: { en: The system is down, ar: النظام متوقف }
minutes: 60
lab: { shape: platform, load: shop }
faults:
  - pick: { primary: redis-primary, replica: replica-of primary }
  - { fault: kill, on: '{replica}', hidden: true }
  - { fault: kill, on: '{primary}', hidden: true }
  - { fault: kill, on: mongo-2, hidden: true }
  - { fault: kill, on: mongo-3, hidden: true }
goal:
  en: Nobody can place an order, and the Overview is red. Lead the incident from its declaration to its report. More may break while you work.
  ar: لا يستطيع أحد إتمام طلب شراء، والنظرة العامة حمراء. قُد الحادثة من إعلانها إلى تقريرها. وقد يتعطل المزيد في أثناء عملك.
steps:
  - id: declared
    title: { en: The incident is declared, ar: أُعلنت الحادثة }
    how:
      en: Look at the Overview, then declare an incident for the class lab. Choose its severity by what customers cannot do. From then on Marsad writes the timeline.
      ar: انظر إلى النظرة العامة، ثم أعلن حادثة لمختبر الصف. اختر خطورتها بحسب ما يعجز عنه الزبائن. ومن تلك اللحظة يكتب مرصد تسلسل الأحداث.
    open: incidents
    check: { reading: incident.severity, one-of: [SEV1, SEV2] }
    wrong:
      - when: { reading: incident.severity, one-of: [SEV3, SEV4] }
        say:
          en: That severity is for trouble that few customers notice. Nobody can order now. Raise it.
          ar: هذه الخطورة لخلل لا يلاحظه إلا قلة من الزبائن. والآن لا يستطيع أحد الشراء. ارفعها.
      - when: [{ reading: incident.state, is: none }, { reading: lab.stopped, below: 4 }]
        say:
          en: You began to repair before you declared the incident. Nobody else knows of it, and no timeline is written.
          ar: بدأت الإصلاح قبل أن تعلن الحادثة. لا يعلم بها أحد غيرك، ولا يُكتب تسلسل أحداثها.
    hints:
      - en: Declare first, and search for the cause afterwards. The button is under Alerts, in the tab Incidents.
        ar: أعلن أولًا، وابحث عن السبب بعد ذلك. الزر في تبويب الحوادث تحت التنبيهات.
        costs: 5
  - id: roles
    title: { en: Two people have a role, ar: لشخصين دور محدد }
    how:
      en: Open your incident, and name at least two people under "People". One leads and decides, and another works on the servers.
      ar: افتح حادثتك، وسمِّ شخصين على الأقل في قسم «الأشخاص». أحدهما يقود ويقرر، والآخر يعمل على الخوادم.
    open: incidents
    check: { reading: incident.people, at-least: 2 }
    wrong:
      - when: { reading: incident.people, is: 1 }
        say:
          en: One person cannot lead and repair at once. Name a second one.
          ar: لا يستطيع شخص واحد أن يقود ويصلح معًا. سمِّ شخصًا ثانيًا.
  - id: cause
    title: { en: Say why orders fail, ar: حدّد سبب فشل طلبات الشراء }
    how:
      en: Several things are broken. Find the one that stops the orders, because you repair that one first.
      ar: تعطلت عدة أشياء. ابحث عما يوقف طلبات الشراء، فهو أول ما تصلحه.
    open: topology
    choose:
      - id: majority
        right: true
        label: { en: MongoDB has lost its majority, ar: فقدت MongoDB أغلبيتها }
      - id: shard
        label: { en: Redis has lost a whole shard, ar: فقد Redis أحد shards بكامله }
        say:
          en: That is true, and it makes the shop slow. But the shop can work without its cache. An order must be written somewhere else.
          ar: هذا صحيح، وهو يبطئ المتجر. لكن المتجر يعمل دون cache، وطلب الشراء يُكتب في مكان آخر.
      - id: apps
        label: { en: The application servers are down, ar: خوادم التطبيق متوقفة }
        say:
          en: All four answer their health check. That check does not ask the databases.
          ar: تجيب الخوادم الأربعة عن فحص الصحة. وهذا الفحص لا يسأل قواعد البيانات.
  - id: orders
    title: { en: The database takes writes again, ar: عادت قاعدة البيانات تقبل الكتابة }
    how:
      en: Start the MongoDB members that are down. With two of three, the set elects a primary.
      ar: شغّل أعضاء MongoDB المتوقفين. وبعضوين من ثلاثة يُنتخب عضو primary.
    open: school?tab=lab
    check:
      - { reading: mongo.primary, is-not: none }
      - { reading: mongo.secondaries, at-least: 1 }
    within: 15 s
    hints:
      - en: The data is safe on the disks. Start the members, and force no new configuration.
        ar: البيانات سليمة على الأقراص. شغّل الأعضاء، ولا تفرض إعدادًا جديدًا.
        costs: 5
  - id: whole
    title: { en: The whole platform is healthy, ar: المنصة كلها سليمة }
    how:
      en: Start the other servers in the Class lab tab. Then read the Overview again, because something new may have failed meanwhile.
      ar: شغّل بقية الخوادم من قسم مختبر الصف. ثم اقرأ النظرة العامة من جديد، فقد يكون شيء آخر تعطل في أثناء ذلك.
    open: school?tab=lab
    first: [{ fault: kill, on: app, as: late, hidden: true }]
    check:
      - { reading: redis.state, is: ok }
      - { reading: redis.nodes.down, is: 0 }
      - { reading: mongo.members.down, is: 0 }
      - { reading: apps.serving, is: 4 }
    within: 10 s
    wrong:
      - when:
          [
            { reading: redis.nodes.down, is: 0 },
            { reading: mongo.members.down, is: 0 },
            { reading: apps.unhealthy, above: 0 },
          ]
        say:
          en: The databases are back, but an application server failed meanwhile. Verify everything, and not only what you repaired.
          ar: عادت قواعد البيانات، لكن أحد خوادم التطبيق سقط في أثناء ذلك. تأكد من كل شيء، لا مما أصلحته وحده.
  - id: report
    title: { en: The report is written and the incident closed, ar: كُتب التقرير وأُغلقت الحادثة }
    how:
      en: Open your incident and choose "Report". Write the summary, the root cause, and one action with its owner. Export the report, and close the incident.
      ar: افتح حادثتك واختر «التقرير». اكتب الملخص والسبب الجذري وإجراءً واحدًا مع مسؤوله. صدّر التقرير ثم أغلق الحادثة.
    open: incidents
    check:
      - { reading: incident.report, is: 2 }
      - { reading: incident.actions, at-least: 1 }
      - { reading: incident.state, is: closed }
    wrong:
      - when: [{ reading: incident.state, is: closed }, { reading: incident.report, below: 2 }]
        say:
          en: You closed the incident without a summary or a root cause. The next team would learn nothing from it.
          ar: أغلقت الحادثة دون ملخص أو سبب جذري. لن يتعلم منها الفريق التالي شيئًا.
      - when: [{ reading: incident.state, is: closed }, { reading: incident.actions, is: 0 }]
        say:
          en: The report has no action with an owner. What belongs to nobody is not done.
          ar: ليس في التقرير إجراء له مسؤول. وما لا مسؤول عنه لا يُنفَّذ.
solutions:
  - name: by-the-book
    passes: true
    do:
      - { act: incident.open, with: { title: No order can be placed, severity: SEV1 } }
      - { act: incident.people, with: { commander: Robot 1, operator: Robot 2 } }
      - { answer: cause, with: [majority] }
      - { act: lab.start, with: { server: mongo-2 } }
      - { act: lab.start, with: { server: mongo-3 } }
      - { until: orders }
      - { act: lab.start, with: { server: '{primary}' } }
      - { act: lab.start, with: { server: '{replica}' } }
      - { act: lab.start, with: { server: '{late}' } }
      - { until: whole }
      - act: incident.report
        with:
          summary: No order could be placed until two MongoDB members were started again.
          cause: Two of three members failed together, so the set had no majority.
          action: Run each member on a machine of its own.
          owner: Robot 1
      - { act: incident.close }
  - name: plays-it-down
    passes: false
    stops-at: declared
    says: Nobody can order now
    do:
      - { act: incident.open, with: { title: Some errors, severity: SEV4 } }
