minutes: 6
lights: [mongo-primary, mongo-secondaries]
title: { en: Three members with the same data, ar: ثلاثة أعضاء وبيانات واحدة }
text:
  en: |
    A single `mongod` is a single point of failure, for the service and for the data. A **replica set** is a group of them, its **members**, that all hold the same data. One member is the primary, and the others are secondaries.

    ::picture set

    Only the primary accepts writes, so there is one agreed order of all changes. The secondaries copy those changes, can serve reads, and elect a new primary when it fails. The example connects directly to a secondary and tries to write.

    ::example refused

    `db.hello()` asks a member about itself, and this one confirms that it is a secondary. The insert fails with `NotWritablePrimary`. If you see that error in an application's log, the application is talking to the wrong member.

    Much of this resembles Redis Cluster, but the differences matter:

    | Aspect | Redis Cluster | MongoDB replica set |
    | --- | --- | --- |
    | Data on one server | A share of the keys | Everything |
    | Primaries | One for each shard | One |
    | Who votes | The primaries | All voting members |
    | A write is confirmed | Before it is copied | By default, once a majority has it |
  ar: |
    خادم `mongod` المنفرد نقطة فشل وحيدة، للخدمة وللبيانات معًا. والـ **replica set** عدة خوادم، هي **أعضاؤه**، تحمل كلها البيانات نفسها. أحد الأعضاء primary، والبقية secondary.

    ::picture set

    عضو primary وحده يقبل الكتابة، فيكون للتغييرات كلها ترتيب واحد متفق عليه. أما أعضاء secondary فينسخون هذه التغييرات، ويمكنهم خدمة القراءات، وينتخبون primary جديدًا إذا تعطل. يتصل المثال بعضو secondary مباشرة ويحاول الكتابة.

    ::example refused

    يسأل `db.hello()` العضو عن نفسه، وهذا العضو يؤكد أنه secondary. وتفشل الإضافة بالخطأ `NotWritablePrimary`. فإذا رأيت هذا الخطأ في سجل تطبيق فالتطبيق يخاطب العضو الخطأ.

    يشبه كثير من هذا Redis Cluster، لكن الفروق مهمة:

    | وجه المقارنة | Redis Cluster | الـ replica set في MongoDB |
    | --- | --- | --- |
    | البيانات على الخادم الواحد | حصة من المفاتيح | كل البيانات |
    | عدد خوادم primary | واحد لكل shard | واحد |
    | من يصوّت | عقد primary | كل الأعضاء المصوّتين |
    | متى تُؤكَّد الكتابة | قبل نسخها | افتراضيًا، بعد وصولها إلى الأغلبية |
mistake:
  en: |
    Adding members to handle more writes or more data. Every member stores everything and applies every write. A replica set gives you availability, and dividing the data is a separate feature of MongoDB, called sharding.
  ar: |
    إضافة أعضاء لاستيعاب كتابات أو بيانات أكثر. كل عضو يخزّن كل شيء ويطبّق كل كتابة. الـ replica set يمنحك التوافر، أما تقسيم البيانات فميزة أخرى في MongoDB اسمها sharding.
slides:
  - picture: set
    say:
      en: The **members** of a **replica set** all hold the same data. When the primary fails, the others elect a new one.
      ar: يحمل **أعضاء** الـ **replica set** البيانات نفسها. وإذا تعطّل عضو primary انتخب الباقون غيره.
  - example: refused
    title: { en: A secondary refuses writes, ar: عضو secondary يرفض الكتابة }
    say:
      en: '`NotWritablePrimary` in a log means that the application is talking to the wrong member.'
      ar: ظهور `NotWritablePrimary` في السجل يعني أن التطبيق يخاطب العضو الخطأ.
notes:
  en: |
    Let the class fill in the Redis column from memory. Point at the prompt in the example, which always shows the role of the member. Ask how much disk three members need for 100 GB of data: 100 GB each.
  ar: |
    دع المتدربين يملؤون عمود Redis من الذاكرة. وأشر إلى بداية السطر في المثال، فهي تعرض دائمًا دور العضو. اسأل: كم يحتاج ثلاثة أعضاء من مساحة القرص لمئة غيغابايت من البيانات؟ مئة لكل عضو.
pictures:
  set:
    caption:
      {
        en: 'All writes go to the primary, and the secondaries copy them.',
        ar: تذهب كل الكتابات إلى الـ primary، وينسخها عضوا secondary.,
      }
    boxes:
      rows:
        - { app: { en: Application, ar: التطبيق } }
        - { p: { say: primary, tone: good } }
        - { a: secondary, b: secondary }
      arrows:
        - { from: app, to: p, say: { en: writes and reads, ar: الكتابة والقراءة } }
        - { from: p, to: a, say: oplog }
        - { from: p, to: b, say: oplog }
examples:
  refused:
    on: mongo-secondary
    mongosh: |
      db.hello().secondary
      db.lesson_stock.insertOne({ _id: "honey", stock: 5 })
    fails: true
    expect: ['^true', NotWritablePrimary]
