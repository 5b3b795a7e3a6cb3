minutes: 8
lights: [mongo-primary]
title: { en: Is it MongoDB?, ar: هل السبب MongoDB؟ }
text:
  en: |
    A database gets slow for one of two reasons: it receives more queries than usual, or each query costs more. If the hit rate fell first, the database is only the victim. Otherwise, look for a query that has no suitable index.

    An **index** is a sorted list of the values of one or more fields, with a pointer to each document. With it, MongoDB jumps to the matching documents, which its query plan calls `IXSCAN`. Without it, MongoDB reads the whole collection, which is a `COLLSCAN`.

    ::picture examined

    `explain('executionStats')` runs a query and reports what it cost. The example finds one customer's orders twice. The second time, a hint forbids the use of any index, which shows what losing it would mean.

    ::example explain

    Both return the same orders. The first examines only those, and the second examines every order in the shop. This ratio of examined to returned documents is the figure to look for: it reveals the problem even on a small test database, where the time still looks harmless.

    MongoDB logs operations that take more than 100 ms. Marsad groups them under **MongoDB → Queries**, where **Explain** shows the plan. The runbook **Build an index** takes the collection, such as `almashooq.orders`, and the keys, such as `{ "customerId": 1 }`. The field that the query filters by must come first in the index.
  ar: |
    تبطؤ قاعدة البيانات لأحد سببين: أن تصلها استعلامات أكثر من المعتاد، أو أن ترتفع كلفة الاستعلام الواحد. فإن كانت نسبة hit rate قد انخفضت أولًا فقاعدة البيانات ضحية فقط. وإلا فابحث عن استعلام ليس له فهرس مناسب.

    **الفهرس** (index) قائمة مرتبة بقيم حقل أو أكثر، مع إشارة إلى كل مستند. وبه تقفز MongoDB إلى المستندات المطابقة، ويسمّى ذلك في خطة الاستعلام `IXSCAN`. ومن دونه تقرأ الـ collection كلها، وهذا هو `COLLSCAN`.

    ::picture examined

    ينفّذ `explain('executionStats')` الاستعلام ويبيّن كلفته. يبحث المثال عن طلبات زبون واحد مرتين، وفي الثانية يمنع hint استخدام أي فهرس، لترى ما يعنيه فقدانه.

    ::example explain

    يعيد الاستعلامان الطلبات نفسها. لكن الأول لم يفحص غيرها، والثاني فحص كل طلبات المتجر. ونسبة المستندات المفحوصة إلى المعادة هي الرقم الذي تبحث عنه، فهي تكشف المشكلة حتى في قاعدة اختبار صغيرة تبدو فيها المدة مقبولة.

    تسجّل MongoDB العمليات التي تتجاوز 100 ms. ويجمعها مرصد في تبويب **الاستعلامات البطيئة** في شاشة MongoDB، وفيه يعرض الزر **شرح** الخطة. ويأخذ runbook **بناء فهرس** اسم الـ collection، مثل `almashooq.orders`، وحقول الفهرس، مثل `{ "customerId": 1 }`. ويجب أن يكون الحقل الذي يبحث به الاستعلام أول حقول الفهرس.
mistake:
  en: Indexing every field just in case. Each index takes memory and must be updated by writes, so build those that real queries need.
  ar: فهرسة كل الحقول احتياطًا. فكل فهرس يستهلك ذاكرة ويجب تحديثه مع الكتابة، فلا تبنِ إلا ما تحتاج إليه استعلامات حقيقية.
slides:
  - picture: examined
    say:
      en: 'Either there are more queries, or each costs more. Without an **index**, a query reads the whole collection: a `COLLSCAN`.'
      ar: إما أن الاستعلامات زادت، وإما أن كلفتها زادت. ومن دون **فهرس** يقرأ الاستعلام الـ collection كلها، وهذا هو `COLLSCAN`.
  - example: explain
    title: { en: Compare examined with returned, ar: قارن المفحوص بالمُعاد }
    say:
      en: This ratio reveals a missing index even on a small database, where the time still looks harmless.
      ar: تكشف هذه النسبة غياب الفهرس حتى في قاعدة صغيرة يبدو الزمن فيها مقبولًا.
notes:
  en: Let the class guess how many documents the second query examines. Then ask what happens to each query when the shop has ten times as many customers. The first costs about the same, and the second ten times as much.
  ar: دع المتدربين يخمّنون كم مستندًا يفحص الاستعلام الثاني. ثم اسأل ماذا يحدث لكل استعلام إذا صار الزبائن عشرة أضعاف. تبقى كلفة الأول كما هي تقريبًا، وتصير كلفة الثاني عشرة أضعاف.
pictures:
  examined:
    caption:
      en: Without an index, almost all the work goes into documents that are not returned.
      ar: من دون فهرس يذهب العمل كله تقريبًا إلى مستندات لا تُعاد.
    bars:
      - { label: IXSCAN, parts: [{ size: 3, say: { en: Returned, ar: المعادة }, tone: good }, { size: 20 }] }
      - label: COLLSCAN
        parts:
          - { size: 3, say: { en: Returned, ar: المعادة }, tone: good }
          - { size: 20, say: { en: Read and discarded, ar: قُرئت ثم أُهملت }, tone: bad }
examples:
  explain:
    lab: platform # the smaller shapes have too few orders
    mongosh: |
      function cost(cursor) {
        const stats = cursor.explain('executionStats').executionStats
        return { returned: stats.nReturned, examined: stats.totalDocsExamined }
      }
      cost(db.orders.find({ customerId: 'customer-00349' }))
      cost(db.orders.find({ customerId: 'customer-00349' }).hint({ $natural: 1 }))
    expect: ['returned: (\d+), examined: \1 ', 'returned: \d{1,3}, examined: \d{5,}']
