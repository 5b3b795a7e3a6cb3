minutes: 6
lights: [apps, mongo-primary]
title: { en: Writing to MongoDB, ar: الكتابة في MongoDB }
text:
  en: |
    Yesterday was about copies, which may be lost. Today is about the originals, which must not be. In session 1 you read documents, and before you can follow a write through the replica set, you need to make one.

    The server program of MongoDB is `mongod`, and you talk to it with `mongosh`. Three methods cover most writes:

    - `insertOne` adds a document. If the collection does not exist yet, MongoDB creates it.
    - `updateOne` takes a filter and a change. The operator `$set` gives a field a value, and `$inc` adds to a number.
    - `deleteOne` removes the first document that matches a filter.

    The example creates a stock of 10, and then tries to sell 7 twice.

    ::example sell

    Each reply says `acknowledged: true`, which means that the server has confirmed the operation. The first update matched one document and modified it. The second matched none, because its filter demands a stock of at least 7 (`$gte`), and only 3 were left.

    A write to one document is atomic. The check and the change happen as one step, so two customers can never both buy the last item.

    ::picture last-item

    The rest of this session is about the word "acknowledged". How many servers have the write when you see it, and is it still there if one of them dies a moment later?
  ar: |
    كان حديث الأمس عن النسخ المحفوظة في الـ cache، وهي مما يجوز أن يضيع. وحديث اليوم عن الأصل، وهو مما لا يجوز أن يضيع. قرأت في الجلسة 1 مستندات، وقبل أن تتتبع كتابة عبر الـ replica set تحتاج إلى أن تكتب واحدة.

    برنامج خادم MongoDB هو `mongod`، وتتعامل معه عبر `mongosh`. وتكفي ثلاث دوال لمعظم الكتابات:

    - تضيف `insertOne` مستندًا. وإن لم تكن الـ collection موجودة أنشأتها MongoDB.
    - تأخذ `updateOne` شرطًا وتغييرًا. يعطي المعامل `$set` الحقل قيمة، ويضيف `$inc` إلى رقم.
    - تحذف `deleteOne` أول مستند يطابق الشرط.

    ينشئ المثال مخزونًا قدره 10، ثم يحاول بيع 7 مرتين.

    ::example sell

    في كل رد `acknowledged: true`، أي أن الخادم أكّد العملية. طابق التحديث الأول مستندًا واحدًا وعدّله. ولم يطابق الثاني شيئًا، لأن شرطه يطلب مخزونًا لا يقل عن 7 (`$gte`)، ولم يبقَ إلا 3.

    الكتابة في مستند واحد ذرّية. فالفحص والتغيير يحدثان في خطوة واحدة، ولا يمكن أن يشتري زبونان معًا القطعة الأخيرة.

    ::picture last-item

    وبقية هذه الجلسة عن معنى هذا التأكيد. كم خادمًا وصلته الكتابة حين تراه؟ وهل تبقى إذا تعطل أحدها بعد لحظة؟
mistake:
  en: |
    Taking `acknowledged: true` to mean that something changed. An update that matches no document is acknowledged too. Check `matchedCount`.
  ar: |
    فهم `acknowledged: true` على أن شيئًا قد تغيّر. فالتحديث الذي لا يطابق أي مستند يُؤكَّد أيضًا. افحص `matchedCount`.
slides:
  - example: sell
    say:
      en: We create a stock of 10, and try to sell 7 twice. What does the second update match?
      ar: ننشئ مخزونًا من 10، ونحاول بيع 7 مرتين. ماذا يطابق التحديث الثاني؟
  - picture: last-item
    title: { en: A write to one document is atomic, ar: الكتابة في مستند واحد ذرّية }
    say:
      en: The check and the change are one step, so two customers can never both buy the last item.
      ar: الفحص والتغيير خطوة واحدة، فلا يشتري زبونان القطعة الأخيرة معًا.
notes:
  en: |
    Let the class predict the final stock before you run the example. It is 3, and not minus 4. Ask what would go wrong if the application first read the stock and then wrote the new value. It is yesterday's race: both customers read 10, and both buy.
  ar: |
    دع المتدربين يتوقعون المخزون النهائي قبل تنفيذ المثال. إنه 3 وليس سالب 4. اسأل: ما الخلل لو قرأ التطبيق المخزون أولًا ثم كتب القيمة الجديدة؟ إنه سباق الأمس: يقرأ الزبونان 10، ويشتري كلاهما.
pictures:
  last-item:
    caption:
      {
        en: 'Because the condition is part of the update, only one sale succeeds.',
        ar: لأن الشرط جزء من التحديث، لا تنجح إلا عملية بيع واحدة.,
      }
    sequence:
      actors: { a: { en: Customer 1, ar: الزبون 1 }, db: MongoDB, b: { en: Customer 2, ar: الزبون 2 } }
      steps:
        - { from: a, to: db, say: { en: buy 7 of 10, ar: شراء 7 من 10 } }
        - { from: db, to: a, say: 'matchedCount: 1', dashed: true, tone: good }
        - { from: b, to: db, say: { en: buy 7 of 3, ar: شراء 7 من 3 } }
        - { from: db, to: b, say: 'matchedCount: 0', dashed: true, tone: warn }
examples:
  sell:
    mongosh: |
      db.lesson_stock.insertOne({ _id: "tea", stock: 10 })
      db.lesson_stock.updateOne({ _id: "tea", stock: { $gte: 7 } }, { $inc: { stock: -7 } })
      db.lesson_stock.updateOne({ _id: "tea", stock: { $gte: 7 } }, { $inc: { stock: -7 } })
      db.lesson_stock.findOne({ _id: "tea" })
    tidy: db.lesson_stock.drop()
    expect: ['matchedCount: 1[^]*matchedCount: 0', "^{ _id: 'tea', stock: 3 }"]
