minutes: 5
lights: [mongo-secondaries]
title: { en: The price of an arbiter, ar: ثمن الـ arbiter }
text:
  en: |
    An **arbiter** is a member that votes but holds no data. It needs almost no resources, so a primary, a secondary and an arbiter look like a cheap way to get three votes. Elections do work: if one data member fails, the other and the arbiter are a majority.

    But an arbiter cannot confirm a write. The example was recorded on such a replica set.

    ::example with-arbiter

    There are three votes, but only two members that can store a write, and a majority write needs both of them. When either is down, every write with `w: "majority"` waits or times out, although there is a healthy primary.

    ::picture one-down

    For that reason MongoDB lowers the default to `w: 1` in such a replica set. Writes then go on, but they exist on one server only, and can be rolled back. Use three members with data wherever you can.
  ar: |
    الـ **arbiter** عضو يصوّت ولا يحمل بيانات. وهو لا يكاد يحتاج إلى موارد، فيبدو الجمع بين primary وsecondary وarbiter طريقة رخيصة للحصول على ثلاثة أصوات. والانتخاب ينجح فعلًا: فإذا تعطل أحد عضوي البيانات شكّل الآخر مع الـ arbiter أغلبية.

    لكن الـ arbiter لا يستطيع تأكيد كتابة. سُجّل المثال على replica set بهذا الشكل.

    ::example with-arbiter

    الأصوات ثلاثة، لكن عضوين فقط يستطيعان تخزين الكتابة، والكتابة بالأغلبية تحتاج إليهما معًا. فإذا توقف أي منهما انتظرت كل كتابة مع `w: "majority"` أو انتهت مهلتها، مع وجود primary سليم.

    ::picture one-down

    ولهذا تخفض MongoDB القيمة الافتراضية في هذا الشكل إلى `w: 1`. فتستمر الكتابات، لكنها لا توجد إلا على خادم واحد، وقد يلغيها rollback. استخدم ثلاثة أعضاء يحملون البيانات كلما استطعت.
mistake:
  en: |
    Adding an arbiter to three data members "for safety". That makes four votes and a majority of three, so no more members may fail than before, and majority writes now need all three data members.
  ar: |
    إضافة arbiter إلى ثلاثة أعضاء بيانات «للاحتياط». تصير الأصوات أربعة والأغلبية ثلاثة، فلا يزيد عدد الأعطال المحتملة، وتحتاج الكتابة بالأغلبية إلى أعضاء البيانات الثلاثة كلهم.
slides:
  - example: with-arbiter
    say:
      en: An **arbiter** votes but holds no data, so it cannot confirm a write.
      ar: يصوّت الـ **arbiter** ولا يحمل بيانات، فلا يستطيع تأكيد كتابة.
  - picture: one-down
    title: { en: Prefer three members with data, ar: الأفضل ثلاثة أعضاء ببيانات }
    say:
      en: With an arbiter, one lost member stops every majority write, although there is a healthy primary.
      ar: مع الـ arbiter يوقف فقدان عضو واحد كل كتابة تطلب الأغلبية، مع أن عضو primary سليم.
notes:
  en: |
    Ask what the arbiter saves and what it costs. It saves one disk, and it costs safe writes whenever a data member is down, which includes every upgrade. In the first exercise, the class should leave the arbiter out.
  ar: |
    اسأل: ماذا يوفّر الـ arbiter وماذا يكلّف؟ يوفّر قرصًا واحدًا، ويكلّفك الكتابة الآمنة كلما توقف عضو بيانات، وذلك يشمل كل تحديث للإصدار. وفي التمرين الأول على المتدربين ألا يضيفوا arbiter.
pictures:
  one-down:
    caption:
      {
        en: One secondary is down. Only the first replica set still has two copies.,
        ar: توقف عضو secondary، فلم تبقَ نسختان إلا في الشكل الأول.,
      }
    bars:
      - label: { en: Three data members, ar: ثلاثة أعضاء بيانات }
        parts:
          [
            { size: 1, say: primary, tone: good },
            { size: 1, say: secondary, tone: good },
            { size: 1, say: { en: down, ar: متوقف }, tone: bad },
          ]
      - label: { en: With an arbiter, ar: مع arbiter }
        parts:
          [
            { size: 1, say: primary, tone: good },
            { size: 1, say: { en: 'arbiter: no data', ar: arbiter بلا بيانات }, tone: muted },
            { size: 1, say: { en: down, ar: متوقف }, tone: bad },
          ]
examples:
  with-arbiter:
    lab: arbiter
    button: false
    mongosh: |
      rs.status().members.map((member) => member.stateStr)
      rs.status().writableVotingMembersCount
      rs.status().writeMajorityCount
    expect: [ARBITER, 'MembersCount\n2$', 'MajorityCount\n2$']
