chapter: watch
order: 4
screens: [alerts]
title:
  en: Set up alerts and acknowledge them
  ar: تلقّي التنبيهات عند المشكلات
when:
  en: Before you rely on Marsad at night. The common alert rules are built in; you choose where notifications go.
  ar: قبل أن تعتمد على مرصد ليلًا. يعرف المشكلات المعتادة، وعليك أن تحدد أين يرسلها.
steps:
  - en: Open **Alerts**, and press **Set up notifications…**
    ar: افتح **التنبيهات**، واضغط **إعداد الإشعارات…**
    go: '#/alerts'
  - en: Enter a webhook's address, or set up email. Press **Save and send a test**, and check that it arrives.
    ar: أدخل عنوان webhook أو أعدّ البريد. اضغط **حفظ وإرسال رسالة اختبار** وتأكد من وصول الرسالة.
  - en: For a custom threshold, fill in **Your own rules**. Marsad shows how often the rule would have fired.
    ar: لوضع حد خاص بك املأ **قواعدك**. يخبرك مرصد كم مرة كانت القاعدة ستنبّهك.
  - en: For the application's response time, error rate and availability, choose one under **Start from a common rule**. List whom to call in **Contacts for escalation**.
    ar: لزمن استجابة التطبيق ونسبة أخطائه ونسبة توفره اختر قاعدة من **البدء بقاعدة شائعة**. واكتب من يُتصل به في **جهات الاتصال للتصعيد**.
  - en: When an alert fires, press **Acknowledge**.
    ar: عند وصول تنبيه اضغط **سأتولى الأمر**.
commands:
  - run: marsad serve
    en: Monitors and sends alerts without a window.
    ar: يراقب وينبّه دون نافذة.
  - run: marsad monitoring <folder>
    en: Writes alert rules for Prometheus, which keeps monitoring when no console is open.
    ar: يكتب قواعد لـ Prometheus ليراقب حين لا يعمل مرصد.
trouble:
  - en: A closed console sends no notifications. Enter a URL in **Heartbeat to**, so that another service notices when Marsad stops.
    ar: مرصد المغلق لا ينبّه أحدًا. أدخل عنوانًا في **إرسال نبضة إلى** لتلاحظ خدمة أخرى صمته.
next: [incident]
more: [docs/recorder.md#alerts]
keywords:
  [acknowledge, notifications, paging, on-call, webhook, escalation, contacts, response time, error rate, availability]
