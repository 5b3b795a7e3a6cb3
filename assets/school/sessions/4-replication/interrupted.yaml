minutes: 6
lights: [apps, mongo-primary, mongo-secondaries]
title: { en: What the application goes through, ar: ما يمر به التطبيق }
text:
  en: |
    During an election there is no primary. Nothing can be written, whatever the write concern, and reads that demand the primary wait too. Reads that allow a secondary go on, so `primaryPreferred` gives current data in normal times and still answers now. The driver holds the waiting operations for up to 30 seconds, and most visitors notice only a slow page.

    A write that was under way is harder, because the client cannot know whether it was applied. With **retryable writes**, which are on by default, the driver sends it once more with the same number, and the server makes sure that it counts only once.

    ::picture retry

    That covers writes to a single document, such as `insertOne` and `updateOne`. It does not cover `updateMany` and `deleteMany`, or `w: 0`, which asks for no confirmation.

    The other case is a write concern that cannot be met. The primary applies a write first, and only then waits for the members that `w` demands. With `w: 3` and one member down, that wait has no end unless you set `wtimeout`. The example provokes a similar error at once, by asking three members for four confirmations.

    ::example unconfirmed

    The insert reports an error, and yet the document is there. An error about the write concern, including a timeout, undoes nothing. It means "not confirmed", and not "not written".
  ar: |
    أثناء الانتخاب لا يوجد primary. فلا يُكتب شيء، أيًا كان الـ write concern، وتنتظر كذلك القراءات التي تشترط الـ primary. أما القراءات التي تقبل عضو secondary فتستمر، ولذلك يعطي `primaryPreferred` بيانات محدّثة في الأحوال العادية ويبقى يرد الآن. ويُبقي الـ driver العمليات منتظرة حتى 30 ثانية، فلا يلاحظ معظم الزوار إلا صفحة بطيئة.

    والكتابة التي كانت جارية أمرها أصعب، لأن العميل لا يعرف هل طُبّقت. ومع ميزة **retryable writes**، وهي مفعّلة افتراضيًا، يرسلها الـ driver مرة أخرى بالرقم نفسه، ويضمن الخادم ألا تُحسب إلا مرة واحدة.

    ::picture retry

    يشمل ذلك الكتابة في مستند واحد، مثل `insertOne` و`updateOne`. ولا يشمل `updateMany` و`deleteMany`، ولا `w: 0` الذي لا يطلب تأكيدًا.

    والحالة الأخرى write concern يتعذر تحقيقه. يطبّق الـ primary الكتابة أولًا، وبعدها ينتظر الأعضاء الذين يشترطهم `w`. فمع `w: 3` وعضو متوقف لا ينتهي هذا الانتظار إلا إذا ضبطت `wtimeout`. ويستدعي المثال خطأ مشابهًا على الفور، بأن يطلب أربعة تأكيدات من ثلاثة أعضاء.

    ::example unconfirmed

    تعيد الإضافة خطأ، ومع ذلك فالمستند موجود. فخطأ الـ write concern، ومنه انتهاء المهلة، لا يلغي شيئًا. معناه «لم تُؤكَّد الكتابة»، لا «لم تُكتب».
mistake:
  en: |
    Repeating an insert blindly after a timeout, and charging the customer twice. Give the document an `_id` that the application chooses, such as the order number. A repeat then fails as a duplicate and does no harm.
  ar: |
    إعادة الإضافة دون تحقق بعد انتهاء المهلة، فيُخصم المبلغ من الزبون مرتين. أعطِ المستند قيمة `_id` يختارها التطبيق، كرقم طلب الشراء. فتفشل الإعادة عندئذ لأنها مكررة، ولا تضر.
slides:
  - picture: retry
    say:
      en: During an election, writes wait. With **retryable writes**, the driver sends an interrupted write again, and it counts only once.
      ar: أثناء الانتخاب تنتظر الكتابات. ومع **retryable writes** يعيد الـ driver إرسال الكتابة المنقطعة، ولا تُحسب إلا مرة.
  - example: unconfirmed
    title: { en: 'Not confirmed, and still written', ar: غير مؤكَّدة لكنها مكتوبة }
    say:
      en: 'An error about the write concern undoes nothing. The insert reports an error: is the document there?'
      ar: خطأ الـ write concern لا يلغي شيئًا. تنتهي الإضافة بخطأ، فهل المستند موجود؟
notes:
  en: |
    Stop after the error in the example, and take a vote on whether the document exists. Most will say no. Compare it to a bank transfer whose confirmation page never loaded: you check the account before you send the money again.
  ar: |
    توقف عند الخطأ في المثال، واطلب التصويت: هل المستند موجود؟ سيقول معظمهم لا. شبّه ذلك بحوالة مصرفية لم تظهر صفحة تأكيدها: تراجع الحساب قبل أن ترسل المبلغ من جديد.
pictures:
  retry:
    caption:
      {
        en: The new primary recognises a write that it has already copied.,
        ar: يتعرف الـ primary الجديد على كتابة سبق أن نسخها.,
      }
    sequence:
      actors:
        {
          driver: driver,
          old: { en: Old primary, ar: الـ primary القديم },
          next: { en: New primary, ar: الـ primary الجديد },
        }
      steps:
        - { from: driver, to: old, say: { en: write no. 7, ar: الكتابة رقم 7 } }
        - { from: old, to: next, say: oplog }
        - { at: old, say: { en: dies before replying, ar: يتعطل قبل الرد }, tone: bad }
        - { from: driver, to: next, say: { en: write no. 7 again, ar: الكتابة رقم 7 ثانية } }
        - { from: next, to: driver, say: { en: already done, ar: نُفّذت من قبل }, dashed: true, tone: good }
examples:
  unconfirmed:
    mongosh: |
      try {
        db.lesson_orders.insertOne({ _id: "order-1", total: 25 }, { writeConcern: { w: 4 } })
      } catch (error) {
        print(error.name + ": " + error.message)
      }
      db.lesson_orders.findOne({ _id: "order-1" })
    tidy: db.lesson_orders.drop()
    fails: true
    expect: ['Not enough data-bearing nodes', "^{ _id: 'order-1', total: 25 }"]
