lights: [mongo-primary]
title: { en: An index of several fields, ar: فهرس من عدة حقول }
text:
  en: |
    A **compound index** such as `{ city: 1, name: 1 }` is sorted like a telephone book: by city, and within each city by name. It helps to find a city, or a name in a city, but hardly helps to find a name in any city. The order of the fields in the index matters; their order in the query does not.

    Put the fields that must **equal** a value first, then those to **sort** by, and then those with a **range**, such as "more than 10". This is the ESR guideline. After a range, the entries are no longer in the order that you want, so MongoDB has to sort them in memory.

    ::picture esr

    The example plans one query, for paid orders above 10 sorted by date, with each of two indexes.

    ::example esr-plans

    With the range before the date, the plan needs a `SORT` stage, which must read every match before it returns the first. With the date before the range, the index delivers the order.

    The last plan also has no `FETCH`. Its **projection**, the list of fields to return, names only fields of the index, so no document is read at all. Such a query is **covered**. It has to exclude `_id`, which is otherwise always returned.
  ar: |
    **الفهرس المركّب** (compound index)، مثل `{ city: 1, name: 1 }`، مرتب كدفتر الهاتف: حسب المدينة، ثم حسب الاسم داخل كل مدينة. فهو يفيد في إيجاد مدينة، أو اسم في مدينة، ولا يكاد يفيد في إيجاد اسم في أي مدينة. فترتيب الحقول في الفهرس مهم، أما ترتيبها في الاستعلام فلا.

    ضع حقول **المساواة** أولًا، ثم حقول **الترتيب**، ثم حقول **المدى** مثل «أكبر من 10». وهذه هي قاعدة ESR. فبعد حقل المدى لا تبقى المدخلات بالترتيب الذي تريده، وتضطر MongoDB إلى ترتيبها في الذاكرة.

    ::picture esr

    يعرض المثال خطة استعلام واحد، عن الطلبات المدفوعة التي تتجاوز 10 مرتبة بالتاريخ، مع كل من فهرسين.

    ::example esr-plans

    حين يسبق المدى التاريخ تحتاج الخطة إلى المرحلة `SORT`، وعليها أن تقرأ كل النتائج قبل أن تعيد أولها. وحين يسبق التاريخ المدى يأتي الترتيب جاهزًا من الفهرس.

    والخطة الأخيرة تخلو من `FETCH` أيضًا. فالـ **projection** فيها، أي قائمة الحقول المطلوبة، لا يذكر إلا حقولًا من الفهرس، فلا يُقرأ أي مستند. ويقال إن الفهرس **يغطي** الاستعلام (covered). ويلزم لذلك استبعاد `_id`، لأنه يُعاد دائمًا ما لم تستبعده.
mistake:
  en: Building one index for each field and expecting MongoDB to combine them. A query normally uses one index, so build a compound index that fits it.
  ar: بناء فهرس لكل حقل وانتظار أن تجمع MongoDB بينها. فالاستعلام يستخدم فهرسًا واحدًا عادة، فابنِ فهرسًا مركّبًا يناسبه.
pictures:
  esr:
    caption:
      en: The order of the fields in the index follows their use in the query.
      ar: يتبع ترتيب الحقول في الفهرس طريقة استخدامها في الاستعلام.
    boxes:
      rows:
        - { a: { en: Equality, ar: المساواة }, b: { en: Sort, ar: الترتيب }, c: { en: Range, ar: المدى } }
        - { d: { say: status, tone: good }, e: { say: date, tone: good }, f: { say: total, tone: good } }
      arrows: [{ from: a, to: d }, { from: b, to: e }, { from: c, to: f }, { from: d, to: e }, { from: e, to: f }]
examples:
  esr-plans:
    mongosh: |
      const stages = (plan) => (plan ? [...stages(plan.inputStage), plan.stage] : [])
      function planWith(index, projection) {
        db.lesson_sales.createIndex(index)
        const query = db.lesson_sales.find({ status: 'paid', total: { $gt: 10 } }, projection)
        return stages(query.sort({ date: 1 }).hint(index).explain().queryPlanner.winningPlan)
      }
      planWith({ status: 1, total: 1, date: 1 })
      planWith({ status: 1, date: 1, total: 1 })
      planWith({ status: 1, date: 1, total: 1 }, { _id: 0, date: 1, total: 1 })
    tidy: |
      db.lesson_sales.drop()
    expect: ['IXSCAN.*SORT', '^\[ .IXSCAN., .FETCH. \]', '^\[ .IXSCAN., .PROJECTION_COVERED. \]']
