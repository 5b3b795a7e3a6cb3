minutes: 7
lights: [redis-primaries, redis-replicas, mongo-primary, mongo-secondaries]
title: { en: Every data server has a stand-in, ar: لكل خادم بيانات بديل }
text:
  en: |
    You can replace an application server with a new, empty one. You cannot do that with a server that holds data. Both Redis and MongoDB therefore keep their data on several servers at once, which is called **replication**.

    The server that accepts writes is the **primary**. A server that copies every change from it is a **replica** in Redis and a **secondary** in MongoDB. When a primary stops, the others promote one of its copies, and that is a **failover**. Primary is thus a role, and it can move.

    The two systems arrange their servers differently:

    - The six Redis servers, called **nodes**, form a **cluster**. Three primaries divide the keys among them, so each holds about a third of the cache, and each has one replica.
    - The three MongoDB servers, called **members**, form a **replica set**. There is one primary, and each of the two secondaries holds a copy of the whole database.

    ::picture roles

    Ask the servers for their roles. First each Redis node:

    ::example redis-roles

    Redis still prints the older words: `master` means primary and `slave` means replica. In a new lab, `redis-1` to `redis-3` are the primaries. Now the members of MongoDB:

    ::example mongo-roles

    Exactly one member is `PRIMARY`, and in a new lab that is `mongo-1`. Sessions 2 and 4 show how these roles change hands.
  ar: |
    تستطيع أن تستبدل بخادم التطبيق خادمًا جديدًا فارغًا، ولا تستطيع ذلك مع خادم يحمل بيانات. لذلك يحفظ كل من Redis وMongoDB بياناته على عدة خوادم معًا، وهذا هو الـ **replication**.

    الخادم الذي يقبل الكتابة اسمه **primary**. والخادم الذي ينسخ عنه كل تغيير اسمه **replica** في Redis و**secondary** في MongoDB. وإذا توقف الـ primary رقّت بقية الخوادم إحدى نسخه، وهذا هو الـ **failover**. فكلمة primary تدل على دور، والدور ينتقل.

    ويختلف النظامان في ترتيب خوادمهما:

    - خوادم Redis الستة، واسمها **العقد**، تكوّن **cluster**. تتقاسم المفاتيحَ ثلاثُ عقد primary، فتحمل كل منها نحو ثلث الـ cache، ولكل منها عقدة replica واحدة.
    - خوادم MongoDB الثلاثة، واسمها **الأعضاء**، تكوّن **replica set**. فيه عضو primary واحد، ويحمل كل من عضوي secondary نسخة من قاعدة البيانات كلها.

    ::picture roles

    اسأل الخوادم عن أدوارها، وابدأ بعقد Redis:

    ::example redis-roles

    ما زال Redis يطبع التسمية القديمة: `master` تعني primary، و`slave` تعني replica. وفي المختبر الجديد تكون العقد من `redis-1` إلى `redis-3` هي عقد primary. والآن أعضاء MongoDB:

    ::example mongo-roles

    عضو واحد فقط حالته `PRIMARY`، وهو في المختبر الجديد `mongo-1`. وتشرح الجلستان 2 و4 كيف تنتقل هذه الأدوار.
mistake:
  en: |
    Treating replication as a backup. A deletion by mistake is a change like any other, and it reaches every copy within moments. Replication protects against a failed server, and a backup protects against a wrong command.
  ar: |
    اعتبار الـ replication نسخة احتياطية. الحذف الخاطئ تغيير كغيره، يصل إلى كل النسخ في لحظات. الـ replication يحميك من تعطل خادم، والنسخة الاحتياطية تحميك من أمر خاطئ.
slides:
  - picture: roles
    say:
      en: 'The **primary** accepts writes, and others copy them. When it stops, a copy is promoted: that is a **failover**.'
      ar: يقبل خادم **primary** الكتابة، وينسخها غيره. فإذا توقف رُقّيت إحدى نسخه، وهذا هو الـ **failover**.
  - example: redis-roles
    title: { en: Ask Redis for its roles, ar: اسأل Redis عن الأدوار }
    say:
      en: 'Redis still prints the older words: `master` means primary, and `slave` means replica.'
      ar: 'ما زال Redis يطبع الاسمين القديمين: `master` يعني primary، و`slave` يعني replica.'
  - example: mongo-roles
    title: { en: Ask MongoDB for its roles, ar: اسأل MongoDB عن الأدوار }
    say:
      en: Exactly one member is `PRIMARY`. It is a role, and it can move to another member.
      ar: عضو واحد فقط هو `PRIMARY`. وهذا دور يمكن أن ينتقل إلى عضو آخر.
notes:
  en: |
    Match both outputs with the diagram of the lab. Ask how many servers hold one particular cached page, and how many hold one particular order. The answers are two of the six Redis nodes, and all three MongoDB members.
  ar: |
    طابق المخرجات مع رسم المختبر. اسأل: كم خادمًا يحمل صفحة معيّنة من الـ cache، وكم خادمًا يحمل طلب شراء معيّنًا؟ الصفحة على عقدتين من عقد Redis الست، وطلب الشراء على أعضاء MongoDB الثلاثة.
pictures:
  roles:
    caption:
      {
        en: Redis divides its data and copies each part. MongoDB copies the whole.,
        ar: يقسم Redis بياناته وينسخ كل قسم، أما MongoDB فتنسخ البيانات كاملة.,
      }
    bars:
      - label: { en: Redis primaries, ar: عقد primary في Redis }
        parts:
          [
            { size: 1, say: redis-1, tone: good },
            { size: 1, say: redis-2, tone: good },
            { size: 1, say: redis-3, tone: good },
          ]
      - label: { en: Redis replicas, ar: عقد replica في Redis }
        parts:
          [
            { size: 1, say: redis-4, tone: muted },
            { size: 1, say: redis-5, tone: muted },
            { size: 1, say: redis-6, tone: muted },
          ]
      - { label: { en: MongoDB primary, ar: عضو primary في MongoDB }, parts: [{ size: 3, say: mongo-1, tone: good }] }
      - { label: secondary, parts: [{ size: 3, say: mongo-2, tone: muted }] }
      - { label: secondary, parts: [{ size: 3, say: mongo-3, tone: muted }] }
examples:
  redis-roles:
    shell: |
      for port in {{redis-1.port}} {{redis-2.port}} {{redis-3.port}} {{redis-4.port}} {{redis-5.port}} {{redis-6.port}}; do
        echo "$port $(redis-cli -p $port ROLE | head -n 1)"
      done
    expect: ['^\d+ master', '^\d+ slave']
  mongo-roles:
    mongosh: |
      rs.status().members.map((member) => member.name + " " + member.stateStr)
    expect: [PRIMARY, 'SECONDARY[^]*SECONDARY']
    patience: 10
