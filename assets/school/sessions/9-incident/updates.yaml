minutes: 5
lights: []
title: { en: The timeline and the updates, ar: التسلسل الزمني والتحديثات }
text:
  en: |
    Memory is unreliable under stress, so the **timeline** is written during the incident. It lets a newcomer catch up without interrupting anybody, and it is the raw material of the report. Once an incident is declared, Marsad records the timeline automatically. Add what it cannot know: what you saw, what you decided, and why.

    | Time | Entry |
    | --- | --- |
    | 14:02 | Orders begin to fail. |
    | 14:05 | The alert pages the person on call. |
    | 14:08 | SEV1 is declared. MongoDB has no primary, because two members are down. |
    | 14:14 | Decision: start the members and force nothing, because their disks are intact. |
    | 14:20 | A primary is elected, and orders succeed. |

    ::picture durations

    People outside the team need something shorter. A good **status update** says what is affected, what you are doing, and when the next update will come: "Since 14:02, orders cannot be placed. Browsing still works. We are restarting the affected database servers. The next update follows at 14:30." Send that next update on time, even if it only says that nothing has changed.
  ar: |
    الذاكرة تخون تحت الضغط، ولذلك يُكتب **التسلسل الزمني** (timeline) أثناء الحادثة. فبه يلحق القادم الجديد بالفريق دون أن يقاطع أحدًا، وهو المادة الخام للتقرير. وبمجرد إعلان الحادثة يسجّله مرصد تلقائيًا. وأضف أنت ما لا يمكنه معرفته: ماذا رأيت، وماذا قررت، ولماذا.

    | الوقت | الحدث |
    | --- | --- |
    | 14:02 | بدأت عمليات الشراء تفشل. |
    | 14:05 | استدعى التنبيه المناوب. |
    | 14:08 | أُعلنت حادثة SEV1. ليس في MongoDB عضو primary، لأن عضوين متوقفان. |
    | 14:14 | القرار: تشغيل العضوين دون أي إجراء قسري، لأن أقراصهما سليمة. |
    | 14:20 | انتُخب primary، وعاد الشراء ينجح. |

    ::picture durations

    ويحتاج من هم خارج الفريق إلى شيء أقصر. يذكر **تحديث الحالة** الجيد ما الذي تأثر، وماذا تفعلون، ومتى يأتي التحديث التالي: «منذ الساعة 14:02 يتعذر الشراء، والتصفح يعمل. نعيد الآن تشغيل خوادم قاعدة البيانات المتأثرة. التحديث التالي في الساعة 14:30». وأرسل التحديث التالي في موعده، ولو لم يكن فيه إلا أن شيئًا لم يتغير.
mistake:
  en: Promising when the service will be back, or naming a cause that is still a guess. Promise only the time of the next update.
  ar: الوعد بموعد لعودة الخدمة، أو ذكر سبب ما زال تخمينًا. لا تعِد إلا بموعد التحديث التالي.
slides:
  - picture: durations
    say:
      en: 'Write the **timeline** during the incident: what you saw, what you decided, and why.'
      ar: 'اكتب **التسلسل الزمني** أثناء الحادثة: ماذا رأيت، وماذا قررت، ولماذا.'
  - boxes:
      rows:
        - a: { say: { en: "What is affected\norders, since 14:02", ar: "ما تأثر\nطلبات الشراء، منذ 14:02" }, tone: bad }
          b: { en: "What we do\nrestart the database servers", ar: "ما نفعله\nنعيد تشغيل خوادم البيانات" }
          c: { say: { en: "Next update\nat 14:30", ar: "التحديث التالي\nفي 14:30" }, tone: good }
    title: { en: A status update has three parts, ar: لتحديث الحالة ثلاثة أجزاء }
    say:
      en: Send the next update on time, even if nothing has changed.
      ar: أرسل التحديث التالي في موعده، ولو لم يتغير شيء.
notes:
  en: Give each team two minutes to write the update for 14:30, and have one read aloud. It should say that orders have worked since 14:20, that the team is still watching, and what customers should do about a failed order.
  ar: أعطِ كل فريق دقيقتين لكتابة التحديث التالي، واطلب قراءة واحد منها. ينبغي أن يذكر متى عاد الشراء، وأن الفريق ما زال يراقب، وماذا يفعل الزبون الذي فشل طلبه.
pictures:
  durations:
    caption:
      en: The timeline shows where the 18 minutes went, and so what to improve.
      ar: يبيّن التسلسل الزمني أين ذهبت الدقائق الثماني عشرة، ومن ثم ما الذي ينبغي تحسينه.
    bars:
      - label: { en: Minutes, ar: الدقائق }
        parts:
          - { size: 3, say: { en: 'Detect: 3', ar: 'الاكتشاف: 3' }, tone: bad }
          - { size: 3, say: { en: 'Assess: 3', ar: 'التقييم: 3' }, tone: warn }
          - { size: 6, say: { en: 'Decide: 6', ar: 'القرار: 6' }, tone: muted }
          - { size: 6, say: { en: 'Repair: 6', ar: 'الإصلاح: 6' }, tone: good }
