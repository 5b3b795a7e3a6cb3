minutes: 6
lights: [apps, mongo-primary, mongo-secondaries]
title: { en: Checking and connecting, ar: الفحص والاتصال }
text:
  en: |
    `rs.status()` is the first command of every investigation. Its output is long, so the example picks three things for each member: its address, its state, and its lag. The lag is the difference between the time of the last write that the primary has applied and that of the member, which both report as `optimeDate`.

    ::example lag

    A healthy replica set has one `PRIMARY`, and all other members are `SECONDARY` with a lag near zero. The figures are as old as the last exchange between the members, so a few seconds in a single reading mean nothing. `RECOVERING` means that a member runs but cannot serve reads, and `(not reachable/healthy)` that it does not respond. Marsad shows the same in **Members**, and the history in the tab **Replication lag** under **Overview**.

    An application cannot be given "the address of the primary", because that changes. Its **driver**, the library through which it talks to MongoDB, gets a **connection string** with several members and the name of the replica set:

    ::example connection-string

    The driver asks any member that it can reach who the others are and which is primary. It keeps watching them, and after an election it moves to the new primary without a restart.

    ::picture discovery

    You can ask the same question with `db.hello()`, whose field `primary` holds the address. It has replaced `isMaster`, which older guides use.
  ar: |
    الأمر `rs.status()` هو أول ما تنفّذه في كل تشخيص. ومخرجاته طويلة، فيختار المثال ثلاثة أشياء لكل عضو: عنوانه وحالته وتأخّره. والتأخّر هو الفرق بين وقت آخر كتابة طبّقها الـ primary ووقت آخر كتابة طبّقها العضو، وكلاهما يذكره في `optimeDate`.

    ::example lag

    في الـ replica set السليم عضو واحد حالته `PRIMARY`، وحالة البقية `SECONDARY` وتأخّرهم قريب من الصفر. وتعود الأرقام إلى آخر اتصال بين الأعضاء، فلا تدل بضع ثوانٍ في قراءة واحدة على شيء. وتعني `RECOVERING` أن العضو يعمل ولا يستطيع خدمة القراءات، وتعني `(not reachable/healthy)` أنه لا يستجيب. ويعرض مرصد ذلك في **الأعضاء**، ويعرض تغيّره عبر الزمن في تبويب **تأخّر الـ replication** في **نظرة عامة**.

    لا يمكن إعطاء التطبيق «عنوان الـ primary»، لأنه يتغير. بل يُعطى الـ **driver**، وهو المكتبة التي يخاطب بها التطبيق MongoDB، **نص اتصال** (connection string) فيه عدة أعضاء واسم الـ replica set:

    ::example connection-string

    يسأل الـ driver أي عضو يصل إليه عن بقية الأعضاء وعن الـ primary. ثم يواصل مراقبتهم، وينتقل بعد الانتخاب إلى الـ primary الجديد دون إعادة تشغيل.

    ::picture discovery

    وتستطيع أن تسأل السؤال نفسه بالأمر `db.hello()`، ففي حقله `primary` العنوان. وقد حلّ محل `isMaster` الذي تستخدمه الشروح القديمة.
mistake:
  en: |
    Listing only one member in the connection string. It works until the application has to start while that very member is down.
  ar: |
    ذكر عضو واحد فقط في نص الاتصال. يعمل ذلك إلى أن يحتاج التطبيق إلى الإقلاع وذلك العضو نفسه متوقف.
slides:
  - example: lag
    say:
      en: Begin with `rs.status()`. A healthy set has one `PRIMARY`, and secondaries with a lag near zero.
      ar: ابدأ بالأمر `rs.status()`. في الحالة السليمة عضو `PRIMARY` واحد، وتأخّر الباقين قريب من الصفر.
  - example: connection-string
    title: { en: Name several members, ar: اذكر عدة أعضاء }
    say:
      en: The primary changes. So the **connection string** names several members, and the replica set.
      ar: عضو primary يتغير. لذلك يذكر **نص الاتصال** عدة أعضاء واسم الـ replica set.
  - picture: discovery
    title: { en: The driver finds the primary, ar: الـ driver يجد عضو primary }
    say:
      en: The **driver** keeps watching the members. After an election, it moves to the new primary without a restart.
      ar: يراقب الـ **driver** الأعضاء باستمرار. وبعد الانتخاب ينتقل إلى عضو primary الجديد دون إعادة تشغيل.
notes:
  en: |
    Run the example, and open Members beside it. Ask whether a load balancer should stand in front of the members. It should not: the driver has to know each member and its role, and chooses by itself.
  ar: |
    نفّذ المثال، وافتح تبويب «الأعضاء» بجانبه. اسأل: هل نضع load balancer أمام الأعضاء؟ لا، فالـ driver يحتاج إلى معرفة كل عضو ودوره، وهو يختار بنفسه.
pictures:
  discovery:
    caption:
      { en: Any member can tell the driver where the primary is., ar: يستطيع أي عضو أن يدل الـ driver على الـ primary. }
    sequence:
      actors: { driver: driver, s: mongo-2, p: mongo-1 }
      steps:
        - { from: driver, to: s, say: hello }
        - { from: s, to: driver, say: 'primary: mongo-1', dashed: true }
        - { from: driver, to: p, say: insertOne }
        - { from: p, to: driver, say: acknowledged, dashed: true, tone: good }
examples:
  lag:
    mongosh: |
      const members = rs.status().members
      const primary = members.find((member) => member.stateStr === "PRIMARY")
      members.forEach((member) => {
        const lag = (primary.optimeDate - member.optimeDate) / 1000;
        print(member.name, member.stateStr, "lag:", lag, "s");
      })
    expect: ['PRIMARY lag: 0 s', 'SECONDARY lag: \d+ s[^]*SECONDARY lag: \d+ s']
    patience: 10
  connection-string:
    name: .env
    file: MONGODB_URI=mongodb://db1:27017,db2:27017,db3:27017/almashooq?replicaSet=almashooq-rs
    unchecked: Its host names stand for the reader's own. test/integration/school/examples.full.test.ts connects with those of the lab.
