lights: [apps, mongo-primary]
title: { en: Long lists and large responses, ar: القوائم الطويلة والردود الكبيرة }
text:
  en: |
    `skip` and `limit` divide a list into pages, but `skip` walks over everything that it leaves out, so each page is slower than the one before. The alternative is to remember the last value that you showed, and to ask for what comes after it. That condition jumps straight to its place in the index.

    ::picture walking

    The example fetches the same page of 20 orders in both ways.

    ::example skip-or-range

    With `skip`, MongoDB examines more than 10,000 index entries. With the condition it examines 20, on any page.

    Pages also need an order without ties. Documents with equal values may come back in a different order each time, so that some appear on two pages and others on none. End the sort with a unique field, as in `{ price: 1, _id: 1 }`.

    Responses can be too large as well. An **aggregation pipeline** passes documents through stages on the server, and its stage `$lookup` adds the matching documents of another collection. Each resulting document may hold at most 16 MB, so a pipeline that attaches all orders to each customer fails for the largest customer. Let the server count or add up, and return only what the page shows.
  ar: |
    يقسم `skip` و`limit` القائمة إلى صفحات، لكن `skip` يمر على كل ما يتجاوزه، فتكون كل صفحة أبطأ من سابقتها. والبديل أن تتذكر آخر قيمة عرضتها وتطلب ما بعدها، فيقفز هذا الشرط إلى موضعه في الفهرس مباشرة.

    ::picture walking

    يجلب المثال الصفحة نفسها، وفيها 20 طلبًا، بالطريقتين.

    ::example skip-or-range

    مع `skip` تفحص MongoDB أكثر من عشرة آلاف مدخل في الفهرس. ومع الشرط تفحص عشرين فقط، أيًا كانت الصفحة.

    وتحتاج الصفحات أيضًا إلى ترتيب لا تعادل فيه. فالمستندات المتساوية القيم قد تعود كل مرة بترتيب مختلف، فيظهر بعضها في صفحتين ولا يظهر بعضها أبدًا. اختم الترتيب بحقل فريد، كما في `{ price: 1, _id: 1 }`.

    وقد يكون الرد نفسه أكبر من اللازم. يمرّر الـ **aggregation pipeline** المستندات عبر مراحل على الخادم، وتضيف فيه المرحلة `$lookup` المستندات المطابقة من collection أخرى. ولا يجوز أن يتجاوز المستند الناتج 16 MB، فإن أرفقت بكل زبون كل طلباته فشل الاستعلام عند أكبر زبون. دع الخادم يعدّ أو يجمع، ولا تُعِد إلا ما تعرضه الصفحة.
mistake:
  en: Testing only the first page. It is always fast, and the cost appears when an export or a crawler walks through all the others.
  ar: اختبار الصفحة الأولى وحدها. فهي سريعة دائمًا، ولا تظهر الكلفة إلا حين تمر عملية تصدير أو محرك بحث على بقية الصفحات.
pictures:
  walking:
    caption:
      en: Both methods return the same page, but only one reads everything before it.
      ar: تعيد الطريقتان الصفحة نفسها، لكن إحداهما تقرأ كل ما قبلها.
    bars:
      - label: { en: With skip, ar: مع skip }
        parts:
          - { size: 10, say: { en: Walked over, ar: يمر عليها كلها }, tone: bad }
          - { size: 2, say: { en: Page, ar: الصفحة }, tone: good }
      - label: { en: Condition, ar: الشرط }
        parts: [{ size: 10 }, { size: 2, say: { en: Page, ar: الصفحة }, tone: good }]
examples:
  skip-or-range:
    lab: platform # the smaller shapes have too few orders
    mongosh: |
      function keysExamined(cursor) {
        const page = cursor.sort({ orderNumber: 1 }).limit(20)
        return page.explain('executionStats').executionStats.totalKeysExamined
      }
      keysExamined(db.orders.find().skip(10000))
      keysExamined(db.orders.find({ orderNumber: { $gt: 'order-009999' } }))
    expect: ['^10020$', '^20$']
