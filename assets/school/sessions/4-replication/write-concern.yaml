minutes: 8
lights: [mongo-primary, mongo-secondaries]
title: { en: 'When is a write safe?', ar: متى تكون الكتابة آمنة؟ }
text:
  en: |
    Secondaries copy a write after the primary has applied it, so for a moment only the primary has it. In MongoDB you decide, for each write, how many members must have it before the client gets its confirmation. This is the **write concern**.

    With `w: 1`, the primary confirms alone. If it dies before a secondary has the write, the others elect a primary that has never heard of it. When the old primary returns, it has to undo that write to match the others. This is a **rollback**. MongoDB saves the affected documents in a file, but for the application they are gone.

    With `w: "majority"`, the primary waits until two of the three members have the write on disk. Any majority that elects a new primary includes one of those two, and that member votes for nobody with older data. So the write survives every failover.

    ::picture majority

    The safety costs a round trip to a secondary. The example makes 20 inserts with each write concern.

    ::example two-concerns

    The times depend on your machine, but the majority is normally the slower one. It is the right choice for anything that a person was told had succeeded, such as an order or a payment, and it has been the default in most replica sets since MongoDB 5. Use `w: 1` only for data that you can afford to lose, such as a count of page views.

    Two more options complete the write concern. `j: true` waits for the **journal**, the log on the member's disk, which protects against a restart but makes no further copy. `wtimeout` limits the wait, in milliseconds.
  ar: |
    ينسخ أعضاء secondary الكتابة بعد أن يطبّقها الـ primary، فتمر لحظة لا تكون فيها إلا عنده. وفي MongoDB تحدد أنت، لكل كتابة، كم عضوًا يجب أن تصله قبل أن يتلقى العميل التأكيد. وهذا هو الـ **write concern**.

    مع `w: 1` يؤكد الـ primary وحده. فإن تعطل قبل أن تصل الكتابة إلى عضو secondary انتخب البقية primary لم يسمع بها. وحين يعود الـ primary القديم يضطر إلى إلغائها ليطابق الآخرين، وهذا هو الـ **rollback**. تحفظ MongoDB المستندات المتأثرة في ملف، لكنها بالنسبة إلى التطبيق قد ضاعت.

    ومع `w: "majority"` ينتظر الـ primary حتى تصير الكتابة على قرص عضوين من الثلاثة. وكل أغلبية تنتخب primary جديدًا تضم أحد هذين العضوين، وهو لا يصوّت لمن بياناته أقدم. ولذلك تبقى الكتابة بعد كل failover.

    ::picture majority

    ثمن هذا الأمان رحلة ذهاب وإياب إلى عضو secondary. ينفّذ المثال 20 عملية إضافة مع كل من الخيارين.

    ::example two-concerns

    تختلف الأزمنة باختلاف الجهاز، لكن الأغلبية هي الأبطأ في العادة. وهي الخيار الصحيح لكل ما أُخبر إنسان بنجاحه، كطلب شراء أو عملية دفع، وهي الافتراضية في معظم الـ replica sets منذ الإصدار 5 من MongoDB. ولا تستخدم `w: 1` إلا لبيانات تحتمل ضياعها، كعدد مشاهدات صفحة.

    ويكتمل الـ write concern بخيارين آخرين. ينتظر `j: true` الـ **journal**، وهو سجل على قرص العضو، فيحمي من إعادة التشغيل ولا ينشئ نسخة إضافية. ويحدّ `wtimeout` مدة الانتظار بالملّي ثانية.
mistake:
  en: |
    Choosing `w: 3` in a replica set of three because it sounds safest. A number means exactly that many members, so every write hangs as soon as one of them is down, even for planned maintenance.
  ar: |
    اختيار `w: 3` في replica set من ثلاثة أعضاء لأنه يبدو الأكثر أمانًا. الرقم يعني هذا العدد بعينه، فتتعلق كل كتابة بمجرد توقف عضو واحد، ولو لصيانة مخطط لها.
slides:
  - picture: majority
    say:
      en: 'With `w: 1`, a failover can undo a confirmed write. With `w: "majority"`, the write survives every failover.'
      ar: 'مع `w: 1` قد يلغي الـ failover كتابة مؤكَّدة. ومع `w: "majority"` تبقى الكتابة بعد أي failover.'
  - example: two-concerns
    title: { en: What safety costs, ar: ثمن الأمان }
    say:
      en: A majority costs a round trip to a secondary. Pay it for orders and payments.
      ar: تكلّف الأغلبية رحلة ذهاب وإياب إلى عضو secondary. ادفع هذا الثمن في طلبات الشراء والمدفوعات.
notes:
  en: |
    Draw three circles, mark two as having the write, and ask the class to find two voters without a mark. There are none, and that is the whole proof. Then let them choose a write concern for a payment, a page view and a new password: majority, 1 and majority.
  ar: |
    ارسم ثلاث دوائر، وعلّم اثنتين منها بأن الكتابة وصلتهما، واطلب من المتدربين إيجاد مصوّتَين ليس على أي منهما علامة. لن يجدوا، وهذا هو البرهان كله. ثم دعهم يختارون الـ write concern لعملية دفع، ولمشاهدة صفحة، ولكلمة مرور جديدة: الأغلبية، ثم عضو واحد، ثم الأغلبية.
pictures:
  majority:
    caption: { en: The two moments at which a write can be confirmed., ar: اللحظتان اللتان يمكن أن تُؤكَّد فيهما الكتابة. }
    sequence:
      actors: { app: { en: Application, ar: التطبيق }, p: primary, s: secondary }
      steps:
        - { from: app, to: p, say: insertOne }
        - { from: p, to: app, say: 'w: 1', dashed: true, tone: warn }
        - { from: p, to: s, say: oplog }
        - { from: s, to: p, say: { en: I have it, ar: وصلتني }, dashed: true }
        - { from: p, to: app, say: 'w: majority', dashed: true, tone: good }
examples:
  two-concerns:
    js: |
      const payments = db.collection('lesson_payments');
      await payments.insertOne({ amount: 0 }); // creates the collection

      for (const w of [1, 'majority']) {
        const start = performance.now();
        for (let amount = 1; amount <= 20; amount += 1) {
          await payments.insertOne({ amount }, { writeConcern: { w, wtimeout: 5000 } });
        }
        const each = (performance.now() - start) / 20;
        console.log(`w: ${w} takes ${each.toFixed(1)} ms for each write`);
      }
    slow: true
    tidy: await db.collection('lesson_payments').drop();
    expect: ['w: 1 takes [\d.]+ ms', 'w: majority takes [\d.]+ ms']
