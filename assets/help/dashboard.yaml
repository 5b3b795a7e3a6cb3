chapter: watch
order: 7
screens: [recorder]
title:
  en: Build your own dashboard
  ar: بناء لوحة مراقبة خاصة بك
when:
  en: You look at the same few figures every day, and want them on one screen.
  ar: تنظر كل يوم إلى الأرقام القليلة نفسها، وتريدها في شاشة واحدة.
steps:
  - en: Open **History**. In the tab **Recorder**, choose **my dashboard**.
    ar: افتح **السجلات**. اختر **لوحتي** في تبويب **سجل الأحداث**.
    go: '#/recorder?figures=own'
  - en: Choose figures under **Add a chart**. Marsad saves each change at once, for this connection.
    ar: اختر الأرقام من **إضافة مخطط**. يحفظ مرصد كل تغيير فورًا لملف الاتصال هذا.
  - en: Move the charts with their arrows. Put latency and errors first, and their possible causes behind them.
    ar: حرّك المخططات بأسهمها. ضع زمن الاستجابة والأخطاء أولًا، وبعدها أسبابها المحتملة.
commands:
  - run: marsad history --last 1h --figure redis.answerMs
    en: Shows how one of the figures moved.
    ar: يعرض كيف تغيّر أحد الأرقام.
trouble:
  - en: A chart says that nothing was recorded. Your servers may not tell this figure, or no console was open then.
    ar: يقول مخطط إن شيئًا لم يُسجَّل. قد لا تذكر خوادمك هذا الرقم، أو لم يكن مرصد مفتوحًا حينها.
next: [alerts, what-happened]
more: [docs/recorder.md]
