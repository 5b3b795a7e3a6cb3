minutes: 8
lights: [apps, redis-primaries, mongo-primary]
title: { en: Two versions run together, ar: إصداران يعملان معًا }
text:
  en: |
    During a rolling deployment, the old and the new version share one database and one cache. Each must understand what the other writes, and the same is true after a rollback.

    Suppose that the new version wants to call the field `phone` by the name `mobile`. The example migrates one customer by renaming the field, and another by copying it. Then it reads both as the old version would.

    ::example rename-field

    For the first customer, the old version finds no phone number, and three of your four servers still run that version. For the second, both versions work. The safe method is called **expand and contract**, and takes three releases:

    1. Write both fields, and keep reading the old one. When every server does so, copy the value into the existing documents.
    2. Read the new field, and keep writing both, so that you can still roll back.
    3. Stop writing the old field. When every server has stopped, remove it.

    ::picture expand-contract

    The cache is simpler, because its contents can be rebuilt. When the format of a cached value changes, put a version into the key, as in `product:v2:42`. Each version of the application then reads only its own entries, and the old ones expire. The new keys start cold, so expect more misses for a while.
  ar: |
    أثناء النشر المتدرّج يتشارك الإصداران القديم والجديد قاعدة بيانات واحدة وcache واحدًا. فيجب أن يفهم كل منهما ما يكتبه الآخر، والأمر كذلك بعد التراجع.

    افترض أن الإصدار الجديد يريد تغيير اسم الحقل `phone` إلى `mobile`. يرحّل المثال زبونًا بتغيير اسم الحقل، وزبونًا آخر بنسخه، ثم يقرؤهما كما يقرأ الإصدار القديم.

    ::example rename-field

    لا يجد الإصدار القديم رقم هاتف للزبون الأول، وثلاثة من خوادمك الأربعة ما زالت عليه. أما مع الزبون الثاني فيعمل الإصداران. وتسمّى الطريقة الآمنة **التوسيع ثم التقليص** (expand and contract)، وتحتاج إلى ثلاثة إصدارات:

    1. اكتب الحقلين، وواصل القراءة من القديم. وحين تفعل كل الخوادم ذلك انسخ القيمة في المستندات الموجودة.
    2. اقرأ من الحقل الجديد، وواصل كتابة الاثنين ليبقى التراجع ممكنًا.
    3. توقف عن كتابة الحقل القديم، واحذفه بعد أن تتوقف كل الخوادم عن كتابته.

    ::picture expand-contract

    وأمر الـ cache أبسط، لأن محتواه يمكن بناؤه من جديد. فإذا تغيّر شكل قيمة محفوظة فضع في مفتاحها رقم إصدار، مثل `product:v2:42`. عندئذ لا يقرأ كل إصدار من التطبيق إلا مفاتيحه، وتنتهي مدة القديمة وحدها. وتبدأ المفاتيح الجديدة فارغة، فتوقّع زيادة misses بعض الوقت.
mistake:
  en: Testing only the new version on migrated data. Test the old version on it too, because that is what runs during the deployment and after a rollback.
  ar: اختبار الإصدار الجديد وحده على البيانات المرحَّلة. اختبر القديم عليها أيضًا، فهو الذي يعمل أثناء النشر وبعد التراجع.
slides:
  - example: rename-field
    say:
      en: The old and the new version share one database. If the new one renames a field, what does the old one read?
      ar: يتشارك الإصداران القديم والجديد قاعدة بيانات واحدة. فإذا غيّر الجديد اسم حقل، ماذا يقرأ القديم؟
  - picture: expand-contract
    title: { en: Expand and contract, ar: التوسيع ثم التقليص }
    say:
      en: 'It takes three releases: write both fields, then read the new one, then remove the old one.'
      ar: 'تحتاج إلى ثلاثة إصدارات: اكتب الحقلين، ثم اقرأ الجديد، ثم احذف القديم.'
notes:
  en: Ask why the values are copied only after release 1 is on every server. A server that does not yet write both fields would change the old one and leave the copy outdated.
  ar: اسأل لماذا لا تُنسخ القيم إلا بعد وصول الإصدار الأول إلى كل الخوادم. لأن الخادم الذي لا يكتب الحقلين بعدُ سيغيّر القديم ويترك النسخة متقادمة.
pictures:
  expand-contract:
    caption:
      en: Each release reads a field that its neighbours also write.
      ar: كل إصدار يقرأ حقلًا يكتبه الإصداران المجاوران له أيضًا.
    bars:
      - label: { en: Release, ar: الإصدار }
        parts:
          - { size: 1, say: { en: Today, ar: الحالي }, tone: muted }
          - { size: 1, say: '1', tone: muted }
          - { size: 1, say: '2', tone: muted }
          - { size: 1, say: '3', tone: muted }
      - label: { en: Writes, ar: يكتب }
        parts:
          [{ size: 1, say: phone }, { size: 2, say: phone + mobile, tone: warn }, { size: 1, say: mobile, tone: good }]
      - label: { en: Reads, ar: يقرأ }
        parts: [{ size: 2, say: phone }, { size: 2, say: mobile, tone: good }]
examples:
  rename-field:
    mongosh: |
      const people = db.lesson_customers
      people.insertMany([{ _id: 1, phone: '0501' }, { _id: 2, phone: '0502' }]).acknowledged
      people.updateOne({ _id: 1 }, { $rename: { phone: 'mobile' } }).modifiedCount
      people.updateOne({ _id: 2 }, [{ $set: { mobile: '$phone' } }]).modifiedCount
      people.find().toArray().map((c) => `${c._id}: old reads ${c.phone}, new ${c.mobile}`)
    tidy: |
      db.lesson_customers.drop()
    expect: ['1: old reads undefined, new 0501', '2: old reads 0502, new 0502']
