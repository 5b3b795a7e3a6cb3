lights: [redis-primaries, redis-replicas]
title: { en: Writing a runbook, ar: كتابة runbook }
text:
  en: |
    At three in the morning, the person on call is tired and may never have done the job before. A **runbook** gives them a procedure that somebody worked out calmly and tested. Write one for every alert that pages, and for every change that you make more than once. The practical exam asks for one.

    A list of commands is not enough. A runbook answers five questions:

    1. **When** do I use it?
    2. What must be true **before** I change anything, and what do I do if it is not?
    3. What exactly do I **do**?
    4. How do I **verify** that it worked, and how long do I wait?
    5. How do I **roll back**?

    ::picture parts

    You can write the answers on a wiki page. In Marsad they are a YAML file, so that the console can make the checks and keep a record. This one moves the role away from a primary before maintenance.

    ::example hand-over

    `{replica}` stands for the node that the operator chooses. The `check` stops the run while nothing has changed yet. The `call` reuses a runbook that Marsad ships. The `verify` reads the state of the servers until it is right, because a reply of `OK` says only that a command was accepted.

    To try it, open **Runbooks**, and press **Write your own** and then **Write one**. Choose any template, replace its text with this file, and press **Save**. Open its plan on the class lab, choose a replica, make a **Dry run**, and then run it. Finally, kill a node and open the plan again: the check must block it.
  ar: |
    في الثالثة فجرًا يكون المناوب متعبًا، وربما لم يقم بهذا العمل من قبل. ويعطيه الـ **runbook** إجراءً أعدّه غيره على مهل واختبره. اكتب واحدًا لكل تنبيه يستدعي المناوب، ولكل تغيير تجريه أكثر من مرة. والامتحان العملي يطلب منك واحدًا.

    لا تكفي قائمة من الأوامر. فالـ runbook يجيب عن خمسة أسئلة:

    1. **متى** أستخدمه؟
    2. ما الذي يجب أن يتحقق **قبل** أي تغيير، وماذا أفعل إن لم يتحقق؟
    3. ماذا **أنفّذ** بالضبط؟
    4. كيف **أتأكد** من النجاح، وكم أنتظر؟
    5. كيف **أتراجع**؟

    ::picture parts

    يمكنك كتابة ذلك في صفحة ويكي. أما في مرصد فهو ملف YAML، ليجري مرصد الفحوص بنفسه ويسجّل ما حدث. والملف التالي ينقل الدور من عقدة primary قبل صيانتها.

    ::example hand-over

    يدل `{replica}` على العقدة التي يختارها المشغّل. توقف الخطوة `check` التنفيذ قبل أن يتغير أي شيء. وتستدعي الخطوة `call` إجراءً يأتي مع مرصد. وتقرأ الخطوة `verify` حالة الخوادم حتى تصير كما ينبغي، لأن الرد `OK` لا يعني إلا أن الأمر قُبل.

    لتجرّبه افتح **الـ runbooks**، واضغط **كتابة runbook خاص** ثم **كتابة runbook**. اختر أي قالب، وضع هذا الملف مكان نصه، واضغط **حفظ**. افتح خطته على مختبر الصف، واختر عقدة replica، وأجرِ **محاكاة (dry run)**، ثم نفّذه. وأخيرًا أنهِ إحدى العقد وافتح الخطة من جديد: يجب أن يمنعها الفحص.
mistake:
  en: Letting only the author test it. The author fills every gap from memory without noticing. Have a colleague follow it on a lab while you watch and say nothing.
  ar: ألا يختبره إلا كاتبه. فالكاتب يسدّ كل ثغرة من ذاكرته دون أن ينتبه. دع زميلًا يتبعه على مختبر، وراقبه دون أن تتكلم.
pictures:
  parts:
    caption:
      en: A runbook also says what to do when a check or the verification fails.
      ar: يذكر الـ runbook أيضًا ما تفعله إذا فشل الفحص أو لم تتأكد النتيجة.
    boxes:
      rows:
        - check: { en: Check, ar: الفحص }
          act: { en: Change, ar: التغيير }
          verify: { say: { en: Verify, ar: التأكد }, tone: good }
        - stop: { say: { en: Stop, ar: التوقف }, tone: warn }
          record: { say: { en: Record it, ar: تسجيله }, tone: muted }
          back: { say: { en: Roll back, ar: التراجع }, tone: warn }
      arrows:
        - { from: check, to: act }
        - { from: act, to: verify }
        - { from: check, to: stop, say: { en: fails, ar: فشل } }
        - { from: act, to: record }
        - { from: verify, to: back, say: { en: fails, ar: فشل } }
examples:
  hand-over:
    name: team.hand-over.yaml
    file: |
      runbook: team.hand-over
      title: Free a primary for maintenance
      summary: Use this before you restart the host of a Redis primary.
      area: redis
      way-back: Run it again, and choose the former primary.
      parameters:
        - { name: replica, label: Successor, kind: redis-replica, required: true }
      steps:
        - id: whole
          title: No node is down
          otherwise: Repair that node first, and postpone the maintenance.
          check: { reading: redis.nodes.down, is: 0 }
        - id: promote
          title: Promote the replica
          call: { runbook: redis.failover, with: { replica: '{replica}' } }
        - id: redundant
          title: Every primary has a replica again
          otherwise: Do not restart the host. Read the log of the former primary.
          verify: { reading: redis.primaries.alone, is: 0, within: 1 min }
    unchecked: It needs a console. test/integration/school/examples.full.test.ts runs it in one.
