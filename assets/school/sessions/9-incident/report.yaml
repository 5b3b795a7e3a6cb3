minutes: 8
lights: []
title: { en: The post-mortem, ar: تقرير ما بعد الحادثة }
text:
  en: |
    An incident that teaches nothing will happen again. The **post-mortem** is a short report, written within a few days, that says what users suffered, what happened when, why it was possible, and what will change.

    It is **blameless**, because people who fear blame leave out the very details that you need. "Somebody ran the wrong script" explains nothing. Keep asking why, until you reach something in the system that you can change. That is the **root cause**, and there is often more than one.

    ::picture whys

    Each finding becomes an **action item** with one owner and a date. "Be more careful" is not an action item. "Give scripts a Redis user that cannot run `FLUSHALL`" is one, and you can verify it. The example creates such a user on a temporary server, with an **access control list (ACL)** that excludes the category of dangerous commands.

    ::example deny-flush

    The user can still read and write, but the same mistake now ends with `NOPERM` and the data stays. Add actions that shorten the next incident too, such as an alert that would have fired earlier.

    In Marsad, open the incident and choose **Report**. The draft already has the timeline. Write the summary, the root cause and the action items with their owners, export the report, and press **Close the incident**.
  ar: |
    الحادثة التي لا نتعلم منها تتكرر. و**تقرير ما بعد الحادثة** (post-mortem) تقرير قصير يُكتب خلال أيام، ويذكر ما أصاب المستخدمين، وماذا حدث ومتى، ولماذا أمكن أن يحدث، وما الذي سيتغير.

    وهو **لا يلوم أحدًا**، لأن من يخشى اللوم يخفي التفاصيل التي تحتاج إليها بالذات. فعبارة «شغّل أحدهم السكربت الخطأ» لا تفسّر شيئًا. واصل السؤال «لماذا؟» حتى تصل إلى شيء في النظام تستطيع تغييره. هذا هو **السبب الجذري**، وكثيرًا ما يكون أكثر من واحد.

    ::picture whys

    وتتحول كل نتيجة إلى **إجراء** له مسؤول واحد وموعد. «لنكن أكثر حذرًا» ليس إجراءً. أما «نعطي السكربتات مستخدمًا في Redis لا يستطيع تنفيذ `FLUSHALL`» فإجراء، ويمكن التحقق منه. ينشئ المثال مستخدمًا كهذا في خادم مؤقت، وله **قائمة صلاحيات (ACL)** تستثني فئة الأوامر الخطرة.

    ::example deny-flush

    ما زال المستخدم يقرأ ويكتب، لكن الخطأ نفسه ينتهي الآن بالرد `NOPERM` وتبقى البيانات. وأضف كذلك إجراءات تقصّر الحادثة القادمة، كتنبيه كان سينطلق في وقت أبكر.

    في مرصد افتح الحادثة واختر **التقرير**، وستجد التسلسل الزمني في المسودة. اكتب الملخص والسبب الجذري والإجراءات مع المسؤولين عنها، ثم صدّر التقرير واضغط **إغلاق الحادثة**.
mistake:
  en: Listing twenty action items and completing none. Choose the few that matter most, and review them until they are done.
  ar: كتابة عشرين إجراءً دون إنجاز أي منها. اختر القليل الأهم، وتابعه حتى يكتمل.
slides:
  - picture: whys
    say:
      en: A **post-mortem** is **blameless**. Keep asking why, until you reach the **root cause** in the system.
      ar: '**تقرير ما بعد الحادثة** لا يلوم أحدًا. كرّر السؤال «لماذا» حتى تصل إلى **السبب الجذري** في النظام.'
  - example: deny-flush
    title: { en: An action that you can verify, ar: إجراء يمكن التحقق منه }
    say:
      en: '"Be more careful" is no **action item**. A user that cannot run `FLUSHALL` is one.'
      ar: «كن أكثر حذرًا» ليس **إجراءً**. أما إنشاء مستخدم لا يستطيع تنفيذ `FLUSHALL` فإجراء.
notes:
  en: After the exercises, let each team read its report to another, whose members ask why until an action item comes out. Mention that the ACL helps only if the default user is disabled or has a password that scripts do not know. Then point to the exam.
  ar: بعد التمارين دع كل فريق يقرأ تقريره على فريق آخر يسأل «لماذا؟» حتى يخرج بإجراء. واذكر أن الـ ACL لا تنفع إلا إذا عُطّل المستخدم الافتراضي أو كانت له كلمة مرور لا تعرفها السكربتات. ثم وجّههم إلى الامتحان.
pictures:
  whys:
    caption:
      en: Asking why leads from the event to something that can be changed.
      ar: السؤال «لماذا؟» يقود من الحدث إلى شيء يمكن تغييره.
    boxes:
      rows:
        - { a: { say: { en: The orders vanished, ar: اختفت الطلبات }, tone: bad } }
        - { b: { en: A script flushed production, ar: سكربت مسح بيانات الإنتاج } }
        - c: { en: Staging has the same password, ar: كلمة مرور staging هي نفسها }
          d: { en: Scripts may run every command, ar: كل الأوامر مسموحة للسكربتات }
        - e: { say: { en: Separate the passwords, ar: فصل كلمات المرور }, tone: good }
          f: { say: { en: Restrict the user, ar: تقييد صلاحيات المستخدم }, tone: good }
      arrows:
        - { from: a, to: b, say: { en: Why?, ar: لماذا؟ } }
        - { from: b, to: c, say: { en: Why?, ar: لماذا؟ } }
        - { from: b, to: d, say: { en: Why?, ar: لماذا؟ } }
        - { from: c, to: e }
        - { from: d, to: f }
examples:
  deny-flush:
    shell: |
      redis-server --port 0 --unixsocket temp.sock > log &
      r() { redis-cli --no-raw -s temp.sock "$@"; }
      until r PING > /dev/null 2>&1; do sleep 0.1; done

      r ACL SETUSER scripts on '>lesson-only' '~*' +@all -@dangerous
      as_script() { r --user scripts --pass lesson-only --no-auth-warning "$@"; }
      as_script SET order:1 paid
      as_script FLUSHALL
      as_script GET order:1
      r SHUTDOWN NOSAVE
    fails: true
    expect: ['NOPERM.*flushall.*\n"paid"']
