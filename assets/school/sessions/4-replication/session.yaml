session: 4
day: 2
minutes: 180
shape: platform
timing: { warmUp: 10, review: 10, breaks: 15 }
title: { en: Replication in MongoDB, ar: الـ replication في MongoDB }
goal:
  en: You can build a replica set, bring it through an election, and say which writes survive the loss of the primary.
  ar: تستطيع أن تبني replica set، وأن تتابع انتخابًا فيه حتى نهايته، وأن تقول أي الكتابات تبقى بعد فقدان الـ primary.
sections:
  [
    writing,
    replica-set,
    members,
    building,
    status,
    elections,
    stepdown,
    write-concern,
    read-preference,
    interrupted,
    arbiter,
  ]
study: [special-members]
review:
  - ask: { en: 'Two of three members are down. Can you write?', ar: توقف عضوان من ثلاثة. هل تستطيع الكتابة؟ }
    answer:
      en: No. One vote of three is no majority, so there is no primary.
      ar: لا. صوت واحد من ثلاثة ليس أغلبية، فلا يوجد primary.
  - ask: { en: 'Which writes survive every failover?', ar: أي الكتابات تبقى بعد كل failover؟ }
    answer:
      en: Those that a majority of the members has confirmed.
      ar: التي أكّدتها أغلبية الأعضاء.
  - ask: { en: 'Does a fourth member let one more fail?', ar: هل يتيح عضو رابع احتمال عطل إضافي؟ }
    answer:
      en: No. The majority rises to three, so still only one may fail.
      ar: لا. ترتفع الأغلبية إلى ثلاثة، فلا يُحتمل إلا توقف عضو واحد كما كان.
  - ask:
      {
        en: 'How long may a secondary stay away and still catch up?',
        ar: كم يمكن أن يغيب عضو secondary ثم يلحق بالبيانات؟,
      }
    answer:
      en: As long as the oplog window of the others. After that it needs an initial sync.
      ar: بقدر نافذة الـ oplog عند بقية الأعضاء. وبعد ذلك يحتاج إلى initial sync.
sources:
  - https://www.mongodb.com/docs/manual/core/replica-set-oplog/
  - https://www.mongodb.com/docs/manual/core/replica-set-elections/
  - https://www.mongodb.com/docs/manual/core/replica-set-write-concern/
  - https://www.mongodb.com/docs/manual/reference/mongodb-defaults/
  - https://www.mongodb.com/docs/manual/core/read-preference/
  - https://www.mongodb.com/docs/manual/core/replica-set-arbiter/
