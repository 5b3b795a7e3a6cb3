minutes: 8
lights: [visitor, nginx]
title: { en: Detect and assess, ar: الاكتشاف والتقييم }
text:
  en: |
    An **incident** is a fault that harms users and cannot wait. Session 8 was about finding a cause; this one is about keeping a team effective while the pressure is on. Every incident goes through the same five phases.

    ::picture phases

    When an alert arrives, first confirm that it is real by trying what a visitor would. Then find out which parts are affected. The example checks each layer once.

    ::example triage

    Here everything works. In an outage, the lines that fail mark its extent. Note that `/health` can respond with `200` while the order history fails, because the health check does not ask the databases.

    Next, estimate how many users cannot do what. That impact, and not the number of broken servers, decides the **severity**:

    | Severity | Meaning | Example |
    | --- | --- | --- |
    | SEV1 | A full outage, or data is at risk | Nobody can place an order. |
    | SEV2 | A major feature is down for many users | Search fails. |
    | SEV3 | Degraded for some users, with a workaround | The order history is slow. |
    | SEV4 | No user impact yet | A shard has lost its replica. |

    Then declare it: open **Alerts → Incidents** and press **Declare an incident**. If you are unsure, choose the higher severity. Lowering it later costs nothing.
  ar: |
    **الحادثة** (incident) عطل يضر المستخدمين ولا يحتمل الانتظار. كانت الجلسة 8 عن العثور على السبب، وهذه الجلسة عن إبقاء الفريق فعّالًا تحت الضغط. وتمر كل حادثة بالمراحل الخمس نفسها.

    ::picture phases

    حين يصل تنبيه تأكد أولًا أنه حقيقي، بأن تجرّب ما يفعله الزائر. ثم اعرف الأجزاء المتأثرة. يفحص المثال كل طبقة مرة واحدة.

    ::example triage

    كل شيء يعمل هنا. أما عند الانقطاع فالأسطر التي تفشل ترسم حدوده. ولاحظ أن `/health` قد يردّ بالحالة `200` وصفحة الطلبات السابقة تفشل، لأن فحص السلامة لا يسأل قواعد البيانات.

    بعد ذلك قدّر عدد المتضررين وما يعجزون عن فعله. فهذا الأثر، لا عدد الخوادم المعطلة، هو الذي يحدد **درجة الخطورة**:

    | الدرجة | معناها | مثال |
    | --- | --- | --- |
    | SEV1 | كل شيء متوقف، أو البيانات في خطر | لا يستطيع أحد الشراء. |
    | SEV2 | جزء مهم لا يعمل لدى كثيرين | البحث يفشل. |
    | SEV3 | الخدمة أسوأ لدى بعضهم، وهناك بديل | صفحة الطلبات السابقة بطيئة. |
    | SEV4 | لم يتأثر أي مستخدم بعد | بقي shard بلا عقدة replica. |

    ثم أعلنها: افتح تبويب **الحوادث** تحت **التنبيهات** واضغط **إعلان حادثة**. وعند الشك اختر الدرجة الأخطر، فخفضها لاحقًا لا يكلّف شيئًا.
mistake:
  en: Trying a quick fix before declaring. Half an hour later the fix has not worked, nobody else knows, and nothing has been written down.
  ar: تجربة إصلاح سريع قبل الإعلان. فتمر نصف ساعة والإصلاح لم ينجح، ولا أحد غيرك يعلم، ولم يُدوَّن شيء.
slides:
  - picture: phases
    say:
      en: An **incident** is a fault that harms users and cannot wait. Each goes through the same five phases.
      ar: '**الحادثة** عطل يضر المستخدمين ولا يحتمل الانتظار. وتمر كل حادثة بالمراحل الخمس نفسها.'
  - example: triage
    title: { en: 'Is it real, and how far does it reach?', ar: هل العطل حقيقي؟ وما مداه؟ }
    say:
      en: Try what a visitor would, and check each layer once. The lines that fail mark the extent.
      ar: جرّب ما يفعله الزائر، وافحص كل طبقة مرة. والأسطر التي تفشل تحدد المدى.
  - boxes:
      rows:
        - a: { say: { en: "SEV1\nan outage, or data at risk", ar: "SEV1\nانقطاع كامل أو خطر على البيانات" }, tone: bad }
          b: { say: { en: "SEV2\na major feature is down", ar: "SEV2\nتعطّل ميزة رئيسية" }, tone: warn }
        - c: { en: "SEV3\ndegraded for some users", ar: "SEV3\nتراجع الخدمة عند البعض" }
          d: { say: { en: "SEV4\nno impact yet", ar: "SEV4\nلا أثر بعد" }, tone: muted }
    title: { en: Impact decides the severity, ar: الأثر يحدد درجة الخطورة }
    say:
      en: Count the users who are harmed, and not the broken servers. If unsure, choose the higher severity.
      ar: عُدّ المستخدمين المتضررين، لا الخوادم المعطلة. وإذا ترددت فاختر الدرجة الأعلى.
notes:
  en: Let the class rate three cases. One of four application servers is down and nobody notices (SEV4). Orders fail for everybody (SEV1). The shop works, but a script is deleting customers (SEV1, because data is at risk).
  ar: دع المتدربين يقدّرون ثلاث حالات. توقف خادم تطبيق من أربعة ولم يلاحظ أحد (SEV4). الشراء يفشل عند الجميع (SEV1). المتجر يعمل لكن سكربتًا يحذف الزبائن (SEV1، لأن البيانات في خطر).
pictures:
  phases:
    caption:
      en: Four phases bring the service back, and the fifth keeps the incident from returning.
      ar: أربع مراحل تعيد الخدمة، والخامسة تمنع تكرار الحادثة.
    boxes:
      rows:
        - a: { en: Detect, ar: الاكتشاف }
          b: { en: Assess, ar: التقييم }
          c: { en: Respond, ar: الاستجابة }
          d: { en: Resolve, ar: الحل }
        - { e: { say: { en: Post-mortem, ar: تقرير ما بعد الحادثة }, tone: good } }
      arrows: [{ from: a, to: b }, { from: b, to: c }, { from: c, to: d }, { from: d, to: e }]
examples:
  triage:
    js: |
      const status = async (path) => (await fetch(`http://{{nginx}}${path}`)).status;
      const checks = {
        'order history': () => status('/api/customers/customer-00349/orders'),
        'health check': () => status('/health'),
        'Redis Cluster': async () => (await redis.cluster('INFO')).split('\r')[0],
        'MongoDB primary': async () => (await db.command({ hello: 1 })).primary,
      };
      for (const [name, check] of Object.entries(checks)) {
        const timeout = sleep(3000).then(() => 'no response');
        const result = await Promise.race([check().catch((error) => error.message), timeout]);
        console.log(name.padEnd(16), result);
      }
    patience: 10
    slow: true
    expect: ['^order history +200', '^health check +200', 'cluster_state:ok', '^MongoDB primary +127']
