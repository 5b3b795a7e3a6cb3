minutes: 5
lights: [apps, redis-primaries, mongo-primary]
title: { en: Too many connections, ar: اتصالات أكثر من اللازم }
text:
  en: |
    Opening a connection takes time, so a client keeps its connections open and reuses them. In MongoDB this is the **connection pool**: each `MongoClient` holds up to `maxPoolSize` connections to each member. A server must bear the pools of all clients together, so four processes with a limit of 100 can open 400.

    A program needs one client for its whole life. Code that creates one for each request and never closes it has a **connection leak**. You recognize it because the number of connections grows while the traffic is steady.

    ::picture growth

    Redis keeps idle connections open by default, and refuses new ones at `maxclients`. `CLIENT LIST` shows the address, name and idle time of each. The example leaks 30 connections, and groups the list by name.

    ::example leaking-client

    One name stands out, and tells you which program to fix. That is the reason to give every client a name: `connectionName` in ioredis, and `appName` in the MongoDB driver. In Marsad, the **Clients** tab of the Redis screen shows the connections of all nodes.
  ar: |
    فتح الاتصال يستغرق وقتًا، فيُبقي العميل اتصالاته مفتوحة ويعيد استخدامها. وهذا في MongoDB هو **connection pool**: لكل `MongoClient` اتصالات بكل عضو يبلغ عددها `maxPoolSize` على الأكثر. وعلى الخادم أن يحتمل اتصالات كل العملاء معًا، فأربع عمليات حدّ كل منها 100 قد تفتح 400 اتصال.

    يكفي البرنامجَ عميل واحد طوال عمره. والكود الذي ينشئ عميلًا لكل طلب ولا يغلقه فيه **تسرّب اتصالات**. وعلامته أن عدد الاتصالات يزيد والحركة ثابتة.

    ::picture growth

    يترك Redis الاتصالات الخاملة مفتوحة افتراضيًا، ويرفض الجديدة عند بلوغ `maxclients`. ويعرض `CLIENT LIST` عنوان كل اتصال واسمه ومدة خموله. يسرّب المثال 30 اتصالًا، ثم يجمّع القائمة حسب الاسم.

    ::example leaking-client

    يبرز اسم واحد، ومنه تعرف أي برنامج تصلح. ولهذا ينبغي أن تعطي كل عميل اسمًا، بالخيار `connectionName` في ioredis، وبالخيار `appName` في مكتبة MongoDB. وفي مرصد يعرض تبويب **العملاء** في شاشة Redis اتصالات كل العقد.
mistake:
  en: Raising the limit and calling the problem solved. A higher limit or a restart only buys time, because a leak reaches any limit.
  ar: رفع الحد واعتبار المشكلة محلولة. رفع الحد وإعادة التشغيل يكسبان وقتًا فقط، فالتسرّب يبلغ أي حد.
slides:
  - picture: growth
    say:
      en: A program needs one client for its whole life. Creating one for each request, and never closing it, is a **connection leak**.
      ar: يكفي البرنامج عميل واحد طوال عمله. وإنشاء عميل لكل طلب دون إغلاقه هو **تسرّب الاتصالات**.
  - example: leaking-client
    title: { en: Give every client a name, ar: أعطِ كل عميل اسمًا }
    say:
      en: Group `CLIENT LIST` by name. The one that stands out is the program to fix.
      ar: اجمع أسطر `CLIENT LIST` بحسب الاسم. والاسم البارز هو البرنامج الذي يحتاج إلى إصلاح.
notes:
  en: Ask who gets the error when Redis reaches its limit. Whoever connects next, which is often an innocent server that has just restarted, and not the program that leaks.
  ar: اسأل من يتلقى الخطأ حين يبلغ Redis حدّه. أول من يتصل بعد ذلك، وكثيرًا ما يكون خادمًا بريئًا أُعيد تشغيله للتو، لا البرنامج المسرِّب.
pictures:
  growth:
    caption:
      en: Under steady traffic, the pools stay the same size while a leak keeps growing.
      ar: مع ثبات الحركة يبقى حجم الـ pool ثابتًا ويواصل التسرّب نموه.
    bars:
      - { label: '09:00', parts: [{ size: 2, say: pool, tone: good }, { size: 1, tone: bad }] }
      - {
          label: '12:00',
          parts: [{ size: 2, say: pool, tone: good }, { size: 4, say: { en: Leak, ar: تسرّب }, tone: bad }],
        }
      - {
          label: '15:00',
          parts: [{ size: 2, say: pool, tone: good }, { size: 7, say: { en: Leak, ar: تسرّب }, tone: bad }],
        }
examples:
  leaking-client:
    js: |
      const [node] = redis.nodes('master');
      const leaked = [];
      for (let request = 0; request < 30; request++) {
        const connection = node.duplicate({ connectionName: 'report-worker' });
        await connection.ping();
        leaked.push(connection);
      }
      const counts = {};
      for (const [, name] of (await node.client('LIST')).matchAll(/ name=(\S+)/g)) {
        counts[name] = (counts[name] ?? 0) + 1;
      }
      console.log(counts);
      leaked.forEach((connection) => connection.disconnect());
    patience: 5
    expect: ['report-worker.: 30\b']
