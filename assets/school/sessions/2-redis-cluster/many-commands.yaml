minutes: 7
lights: [apps, redis-primaries]
title: { en: Several commands at once, ar: عدة أوامر معًا }
text:
  en: |
    Redis needs microseconds for a simple command. The **round trip**, the way over the network to the node and back, takes far longer. A page that sends 200 commands one after the other spends nearly all of its time waiting. In a **pipeline**, the client sends many commands without waiting for each reply, so they share one round trip.

    ::picture trips

    ::example pipeline

    Both halves of the program do the same work, and the pipeline is many times faster. Between real machines the difference is larger still. In a cluster, one pipeline goes to one node, so these keys share a hash tag.

    A pipeline does not keep other clients out. A **transaction** does: Redis queues the commands that follow `MULTI`, and runs them at `EXEC` with nothing in between. All of its keys must be in one slot. Unlike a transaction in SQL, it is not "all or nothing". The second command below treats a string as a list.

    ::example transaction

    `EXEC` returns one reply for each command. The second has failed, yet the first and the third have taken effect, and the counter stands at 2. Redis has no rollback.
  ar: |
    يحتاج Redis إلى أجزاء من مليون من الثانية لتنفيذ أمر بسيط. أما **رحلة الذهاب والإياب** (round trip) عبر الشبكة إلى العقدة فأطول بكثير. والصفحة التي ترسل 200 أمر واحدًا بعد آخر تقضي وقتها كله تقريبًا في الانتظار. وفي الـ **pipeline** يرسل العميل أوامر كثيرة دون أن ينتظر رد كل منها، فتتشارك رحلة واحدة.

    ::picture trips

    ::example pipeline

    يؤدي نصفا البرنامج العمل نفسه، والـ pipeline أسرع بأضعاف. والفرق أكبر بين أجهزة حقيقية. وفي الـ cluster يذهب الـ pipeline الواحد إلى عقدة واحدة، ولذلك تشترك هذه المفاتيح في hash tag واحد.

    لا يمنع الـ pipeline أوامر العملاء الآخرين من التخلل بين أوامرك، أما **المعاملة** (transaction) فتمنعها: يجمع Redis الأوامر التي تلي `MULTI`، وينفّذها عند `EXEC` دون أن يفصل بينها شيء. ويجب أن تكون مفاتيحها كلها في slot واحد. وهي بخلاف معاملات SQL لا تضمن «الكل أو لا شيء». الأمر الثاني فيما يلي يعامل قيمة من نوع string كأنها list.

    ::example transaction

    يعيد `EXEC` ردًا لكل أمر. فشل الثاني، ومع ذلك نُفّذ الأول والثالث، وصار العدّاد 2. فليس في Redis تراجع (rollback).
mistake:
  en: |
    Silencing `CROSSSLOT` by beginning every key with one tag, such as `{shop}`. All keys then share one slot, and a slot cannot be divided, so one primary fills up while the others stay empty. A tag should name a small group, such as one customer.
  ar: |
    التخلص من الخطأ `CROSSSLOT` ببدء كل المفاتيح بوسم واحد، مثل `{shop}`. تقع المفاتيح كلها عندئذ في slot واحد، والـ slot لا ينقسم، فتمتلئ عقدة primary واحدة وتبقى الأخريات فارغة. اجعل الوسم لمجموعة صغيرة، كزبون واحد.
slides:
  - picture: trips
    say:
      en: The network takes far longer than the command. In a **pipeline**, many commands share one **round trip**.
      ar: تستغرق الشبكة أطول بكثير من الأمر. وفي الـ **pipeline** تتشارك الأوامر **رحلة ذهاب وإياب** واحدة.
  - example: pipeline
    title: { en: 'How much faster is a pipeline?', ar: كم يسرّع الـ pipeline العمل؟ }
    say:
      en: Both halves do the same work. One pipeline goes to one node, so these keys share a hash tag.
      ar: ينجز النصفان العمل نفسه. والـ pipeline يذهب إلى عقدة واحدة، لذلك تشترك المفاتيح في hash tag.
  - example: transaction
    title: { en: A transaction has no rollback, ar: لا تراجع في المعاملة }
    say:
      en: Nothing runs between the commands of a **transaction**. But if one of them fails, the others still take effect.
      ar: لا يُنفَّذ شيء بين أوامر **المعاملة**. لكن إذا فشل أحدها بقي أثر الأوامر الأخرى.
notes:
  en: |
    Ask how long 200 commands take at 1 ms for each round trip, and whether a faster Redis would help. They take 200 ms, and it would not. Before the transaction, take a vote on the final value of the counter. Those who know SQL will say 0.
  ar: |
    اسأل: كم تستغرق 200 عملية إذا كانت كل رحلة ملّي ثانية واحدة، وهل ينفع خادم Redis أسرع؟ تستغرق 200 ملّي ثانية، ولا ينفع. وقبل مثال المعاملة اطلب التصويت على القيمة النهائية للعدّاد. من يعرف SQL سيقول إنها صفر.
pictures:
  trips:
    caption:
      {
        en: 'Three commands, one by one and in a pipeline. Grey is time on the network, and green is work in Redis.',
        ar: ثلاثة أوامر، منفردة ثم في pipeline. الرمادي وقت الشبكة، والأخضر عمل Redis.,
      }
    bars:
      - label: { en: One by one, ar: واحدًا بعد آخر }
        parts:
          [
            { size: 8, tone: muted },
            { size: 1, tone: good },
            { size: 8, tone: muted },
            { size: 1, tone: good },
            { size: 8, tone: muted },
            { size: 1, tone: good },
          ]
      - { label: pipeline, parts: [{ size: 8, tone: muted }, { size: 3, tone: good }] }
examples:
  pipeline:
    js: |
      const keys = Array.from({ length: 200 }, (_, i) => `lesson:{page}:${i}`);
      await redis.get(keys[0]); // connect before measuring

      let start = performance.now();
      for (const key of keys) await redis.get(key);
      console.log('one by one:', Math.round(performance.now() - start), 'ms');

      start = performance.now();
      const pipeline = redis.pipeline();
      for (const key of keys) pipeline.get(key);
      const replies = await pipeline.exec();
      console.log('pipeline:  ', Math.round(performance.now() - start), 'ms');
      console.log(replies.length, 'replies');
    expect: ['one by one: \d+ ms', '^200 replies']
  transaction:
    redis: |
      SET lesson:views 0 EX 60
      MULTI
      INCR lesson:views
      LPUSH lesson:views oops
      INCR lesson:views
      EXEC
    fails: true
    expect: ['1\) \(integer\) 1', '2\) \(error\) WRONGTYPE', '3\) \(integer\) 2']
