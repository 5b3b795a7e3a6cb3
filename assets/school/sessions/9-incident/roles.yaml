minutes: 6
lights: []
title: { en: Everybody has one role, ar: لكل واحد دور واحد }
text:
  en: |
    Imagine five capable people and no roles. One restarts MongoDB while another is reconfiguring it, two investigate the same log, and nobody replies to the support team. To prevent that, the person who declares the incident calls the team together and assigns four roles at once.

    - The **incident commander** keeps the overview, sets priorities and decides. The commander does not type commands.
    - The **responder** investigates and repairs, and announces each change before making it. With several responders, each has a separate part of the system.
    - The **communicator** keeps users and managers informed, and keeps their questions away from the responders.
    - The **scribe** writes the timeline while the incident is going on.

    ::picture one-change

    The picture shows one change made properly. It takes ten seconds longer than just typing the command, and afterwards everybody knows what was done, by whom, and with what result.

    In a team of two, one person commands, communicates and writes, and the other repairs. A handover is explicit: "You are the commander now", followed by a confirmation. In Marsad, enter the names and roles under **People** in the incident.
  ar: |
    تخيّل خمسة أشخاص أكفاء بلا أدوار. أحدهم يعيد تشغيل MongoDB وآخر يغيّر إعداداتها، واثنان يقرآن السجل نفسه، ولا أحد يردّ على فريق الدعم. ولمنع ذلك يجمع من أعلن الحادثة الفريق، ويوزّع أربعة أدوار في الحال.

    - **قائد الحادثة** يحتفظ بالصورة الكاملة، ويرتّب الأولويات ويقرر. ولا يكتب أوامر.
    - **المنفّذ** يشخّص ويصلح، ويعلن كل تغيير قبل إجرائه. وإن تعدد المنفّذون فلكل منهم جزء مستقل من النظام.
    - **مسؤول التواصل** يطلع المستخدمين والإدارة على المستجدات، ويبعد أسئلتهم عن المنفّذين.
    - **المدوّن** يكتب التسلسل الزمني والحادثة جارية.

    ::picture one-change

    يبيّن الرسم تغييرًا واحدًا أُجري كما ينبغي. وهو يزيد عشر ثوانٍ على كتابة الأمر مباشرة، لكن الجميع يعرف بعده ما الذي نُفّذ، ومن نفّذه، وما نتيجته.

    في فريق من اثنين يتولى أحدهما القيادة والتواصل والتدوين، ويتولى الآخر الإصلاح. ويكون تسليم الدور صريحًا: «أنت القائد الآن»، ثم يؤكد المتسلم ذلك. وفي مرصد أدخل الأسماء والأدوار تحت **الأشخاص** في الحادثة.
mistake:
  en: The commander thinks of a fix and starts typing. From that moment nobody leads. Hand the idea to a responder, or hand over the command first.
  ar: أن يخطر للقائد حل فيبدأ بكتابة الأوامر، فيبقى الفريق من تلك اللحظة بلا قائد. أعطِ الفكرة لمنفّذ، أو سلّم القيادة أولًا.
slides:
  - picture: one-change
    say:
      en: The **commander** decides, the **responder** repairs, the **communicator** informs, and the **scribe** writes the timeline.
      ar: '**القائد** يقرر، و**المنفّذ** يصلح، و**مسؤول التواصل** يبلّغ، و**المدوّن** يكتب التسلسل الزمني.'
notes:
  en: Form teams of three or four now, and let each team act out the exchange in the picture once. Ask whether the best engineer should command. Usually not, because that person is needed as a responder.
  ar: كوّن الآن فرقًا من ثلاثة أو أربعة، ودع كل فريق يمثّل الحوار الذي في الرسم مرة. اسأل هل ينبغي أن يقود أمهر المهندسين. في الغالب لا، لأن الحاجة إليه منفّذًا أكبر.
pictures:
  one-change:
    caption:
      en: A change is proposed, approved, made and recorded.
      ar: يُقترح التغيير، ثم يُعتمد، ثم يُنفَّذ ويُدوَّن.
    sequence:
      actors:
        r: { en: Responder, ar: المنفّذ }
        c: { en: Commander, ar: القائد }
        s: { en: Scribe, ar: المدوّن }
      steps:
        - { from: r, to: c, say: { en: May I start mongo-2?, ar: هل أشغّل العضو الثاني؟ } }
        - { from: c, to: r, say: { en: Go ahead, ar: نفّذ }, dashed: true }
        - { at: r, say: { en: starts mongo-2, ar: يشغّل العضو } }
        - { from: r, to: c, say: { en: We have a primary, ar: صار لدينا primary }, tone: good }
        - { at: s, say: { en: notes time and result, ar: يدوّن الوقت والنتيجة } }
