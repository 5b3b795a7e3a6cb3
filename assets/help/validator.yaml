chapter: mongo
order: 6
screens: [readiness?tab=scorecard, mongo?tab=data]
title:
  en: Add schema validation to a collection
  ar: جعل الـ collection ترفض المستندات المخالفة
when:
  en: The scorecard reports a large collection without a validator.
  ar: تذكر بطاقة الجاهزية collection كبيرة بلا validator.
steps:
  - en: Open **Set a validator**. When opened from the scorecard, the form is prefilled with the fields that the newest documents share.
    ar: افتح **تعيين validator**. إن جئت من بطاقة الجاهزية، فالنموذج معبّأ بالحقول المشتركة بين أحدث المستندات.
    go: '#/runbooks/mongo.set-validator'
  - en: Remove each field that the application may omit. If you are not sure, have MongoDB only log invalid documents.
    ar: أزل كل حقل قد لا يكتبه التطبيق. إن لم تكن متأكدًا، فاكتفِ بتسجيل المخالف.
  - en: The plan counts the invalid documents. Start the run.
    ar: ابدأ. عدّت الخطة المستندات المخالفة.
commands:
  - run: marsad run mongo.set-validator namespace=shop.orders validator=<rule> mode=warn
    en: Sets the validator, and only logs invalid documents.
    ar: يعيّن القاعدة، ويكتفي بتسجيل المخالف.
trouble:
  - en: The application's writes fail. Run it again with `mode=warn`; the validator stays.
    ar: تفشل كتابات التطبيق. نفّذه من جديد مع `mode=warn`، وتبقى القاعدة.
next: [readiness-score]
keywords: [schema validation]
more: [docs/mongodb.md#validators]
