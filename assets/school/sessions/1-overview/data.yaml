minutes: 9
lights: [mongo-primary, mongo-secondaries]
title: { en: MongoDB holds the originals, ar: في MongoDB أصل البيانات }
text:
  en: |
    Since the application servers keep nothing, the data has to live elsewhere. **MongoDB** is the shop's database. It stores products, customers and orders on disk, so they survive a restart. What is lost here is really lost.

    MongoDB stores each record as a **document**, a set of named **fields** that looks like JSON. A field can hold a number, a text, a list or another document, so an order can contain its items. Documents of one kind form a **collection**, and collections form a **database**. If you know SQL, think of a collection as a table and of a document as a row.

    ::picture nesting

    You talk to MongoDB with its shell, `mongosh`, in which `db` stands for the current database. A query takes a **filter**, which says what documents you want, and optionally a **projection**, which says what fields you want to see.

    ::example first-query

    The first statement finds one product by its id and shows three of its fields. Every document also has a unique `_id`, which we hid by setting it to 0. The second statement counts the books with fewer than ten in stock: `$lt` is the operator "less than".

    This is the strength of a database: you can search by any field. It is also its cost. Unless an **index**, a sorted list of the values of a field, leads to the right documents, MongoDB has to read the whole collection. A page such as the bestsellers adds up thousands of orders, and it would be wasteful to do that again for every visitor.
  ar: |
    ما دامت خوادم التطبيق لا تحتفظ بشيء، فلا بد للبيانات من مكان آخر. **MongoDB** هي قاعدة بيانات المتجر، تحفظ المنتجات والزبائن وطلبات الشراء على القرص، فتبقى بعد إعادة التشغيل. وما يضيع هنا يضيع فعلًا.

    تحفظ MongoDB كل سجل في **مستند**، وهو عدة **حقول** مسمّاة تشبه JSON. وقد يحمل الحقل رقمًا أو نصًا أو قائمة أو مستندًا آخر، فيمكن أن يضم طلب الشراء أصنافه. وتجتمع المستندات من نوع واحد في **collection**، وتجتمع الـ collections في **قاعدة بيانات**. وإن كنت تعرف SQL فالـ collection تقابل الجدول، والمستند يقابل الصف.

    ::picture nesting

    تتعامل مع MongoDB عبر برنامجها `mongosh`، وفيه يدل `db` على قاعدة البيانات الحالية. يأخذ الاستعلام **شرطًا** (filter) يحدد المستندات المطلوبة، وقد يأخذ **projection** يحدد الحقول التي تريد عرضها.

    ::example first-query

    يجد الأمر الأول منتجًا بمعرّفه ويعرض ثلاثة من حقوله. ولكل مستند أيضًا حقل فريد هو `_id`، أخفيناه بإعطائه القيمة 0. ويعدّ الأمر الثاني الكتب التي يقل مخزونها عن عشرة، فالمعامل `$lt` يعني «أقل من».

    هذه قوة قاعدة البيانات: تستطيع البحث بأي حقل. وهي كلفتها أيضًا. فإن لم يوجد **فهرس**، وهو قائمة مرتبة بقيم حقل تقود إلى المستندات المطلوبة، اضطرت MongoDB إلى قراءة الـ collection كلها. وصفحة مثل «الأكثر مبيعًا» تجمع آلاف طلبات الشراء، ومن الهدر أن يتكرر ذلك لكل زائر.
mistake:
  en: |
    Reading an empty result as "the data is gone". MongoDB reports no error for a collection or field that does not exist, so `db.product` in place of `db.products` simply finds nothing. Check the spelling first.
  ar: |
    فهم النتيجة الفارغة على أن البيانات ضاعت. لا تعطي MongoDB خطأ إذا ذكرت collection أو حقلًا غير موجود، فإذا كتبت `db.product` بدل `db.products` لم تجد شيئًا. تحقق من الاسم أولًا.
slides:
  - picture: nesting
    say:
      en: MongoDB keeps products, customers and orders on disk, as **documents**. What is lost here is really lost.
      ar: تحفظ MongoDB المنتجات والزبائن وطلبات الشراء على القرص في **مستندات**. وما يضيع هنا يضيع فعلًا.
  - example: first-query
    title: { en: Search by any field, ar: ابحث بأي حقل }
    say:
      en: A **filter** chooses documents, and a **projection** chooses fields. Without an **index**, MongoDB reads the whole collection.
      ar: يختار **الشرط** المستندات، ويختار **projection** الحقول. ومن دون **فهرس** تقرأ MongoDB الـ collection كلها.
notes:
  en: |
    Read the first statement aloud from left to right: database, collection, method, filter, projection. Ask how to count the toys with more than 100 in stock. The filter is `{category: "toys", stock: {$gt: 100}}`.
  ar: |
    اقرأ الأمر الأول جزءًا جزءًا: قاعدة البيانات، ثم الـ collection، ثم الدالة، ثم الشرط، ثم الـ projection. اسأل: كيف نعدّ الألعاب التي يزيد مخزونها على 100؟ الشرط هو `{category: "toys", stock: {$gt: 100}}`.
pictures:
  nesting:
    caption:
      {
        en: 'A database holds collections, and a collection holds documents.',
        ar: تضم قاعدة البيانات عدة collections، وتضم كل collection مستندات.,
      }
    boxes:
      rows:
        - { db: { en: Database almashooq, ar: قاعدة البيانات almashooq } }
        - { products: products, orders: orders, users: users }
        - {
            product: { en: A product, ar: مستند منتج },
            order: { en: An order with its items, ar: مستند طلب شراء بأصنافه },
            user: { en: A customer, ar: مستند زبون },
          }
      arrows:
        - { from: db, to: products }
        - { from: db, to: orders }
        - { from: db, to: users }
        - { from: products, to: product }
        - { from: orders, to: order }
        - { from: users, to: user }
examples:
  first-query:
    mongosh: |
      db.products.findOne(
        { productId: "product-00042" },
        { _id: 0, name: 1, category: 1, stock: 1 }
      )
      db.products.countDocuments({ category: "books", stock: { $lt: 10 } })
    expect: ['name: ', 'stock: \d+', '^\d+$']
