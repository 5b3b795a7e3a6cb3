chapter: mongo
order: 85
screens: [mongo?tab=members]
title:
  en: Upgrade MongoDB to the next major version
  ar: ترقية MongoDB إلى الإصدار الرئيسي التالي
when:
  en: You move from 6.0 to 7.0, or from 7.0 to 8.0. Or the Overview says that the last upgrade is not finished.
  ar: تنتقل من 6.0 إلى 7.0، أو من 7.0 إلى 8.0. أو تذكر النظرة العامة أن الترقية السابقة لم تكتمل.
steps:
  - en: Open **Rolling restart of MongoDB** and enter the new version. Install it on each member when the run asks.
    ar: افتح **إعادة تشغيل أعضاء MongoDB واحدًا واحدًا** وأدخل الإصدار الجديد. ثبّته على كل عضو عندما يطلب التنفيذ ذلك.
    go: '#/runbooks/mongo.restart-members'
  - en: Let your applications run on it for some days. Until the next step, you can still go back to the previous version.
    ar: دع تطبيقاتك تعمل عليه بضعة أيام. يمكنك الرجوع إلى الإصدار السابق ما لم تنفّذ الخطوة التالية.
  - en: Take a backup, then run **Finish a MongoDB upgrade**. It cannot be undone.
    ar: خذ نسخة احتياطية ثم نفّذ **إكمال ترقية MongoDB**. لا يمكن التراجع عنه.
    go: '#/runbooks/mongo.finish-upgrade'
commands:
  - run: marsad run mongo.restart-members version=8.0
    en: Upgrades the members one at a time.
    ar: يرقّي الأعضاء واحدًا بعد آخر.
  - run: marsad run mongo.finish-upgrade
    en: Raises the feature compatibility version.
    ar: يرفع featureCompatibilityVersion.
trouble:
  - en: The plan is blocked because a member is down. With its old version it could never rejoin, so upgrade or remove it first.
    ar: تتوقف الخطة لأن عضوًا متوقف. لن يستطيع العودة بإصداره القديم، فرقّه أو أزله أولًا.
keywords: [FCV, featureCompatibilityVersion, setFeatureCompatibilityVersion]
more: [docs/mongodb.md#upgrades]
