session: 6
day: 2
minutes: 180
shape: platform
timing: { warmUp: 5, review: 10, breaks: 15 }
title: { en: Monitoring and alerts, ar: المراقبة والتنبيهات }
goal:
  en: You can choose the metrics that matter, build a dashboard, and write alerts that fire on a fault and stay quiet without one.
  ar: تستطيع أن تختار المقاييس المهمة، وأن تبني لوحة مراقبة، وأن تكتب تنبيهات تنطلق عند العطل وتصمت في غيابه.
sections:
  - symptoms
  - percentiles
  - app-metrics
  - nines
  - server-figures
  - data-servers
  - refused-writes
  - dashboard
  - alerts
  - better-alerts
  - prometheus
study: []
review:
  - ask: { en: Why do you watch p95 rather than the mean?, ar: لماذا تراقب p95 بدل المتوسط؟ }
    answer:
      en: The mean blends a few slow responses into many fast ones. The p95 shows what the slow requests experience.
      ar: لأن المتوسط يذيب الردود البطيئة القليلة في الردود السريعة الكثيرة، أما p95 فيُظهر حال الطلبات البطيئة.
  - ask: { en: Which alerts may wake somebody?, ar: أي التنبيهات يجوز أن توقظ أحدًا؟ }
    answer:
      en: Those that mean that visitors are affected, or soon will be, and that a person can do something about it.
      ar: التي تعني أن الزوار متضررون أو يوشكون، وأن في وسع إنسان أن يفعل شيئًا.
  - ask: { en: A rule has never fired. Is it a good rule?, ar: قاعدة لم تنطلق قط. هل هي قاعدة جيدة؟ }
    answer:
      en: You cannot tell until you have caused its fault once and received the notification.
      ar: لن تعرف حتى تُحدث عطلها مرة ويصلك الإشعار.
  - ask:
      en: A Redis primary serves reads and rejects writes. Where do you find the cause?
      ar: عقدة primary في Redis تخدم القراءة وترفض الكتابة. أين تجد السبب؟
    answer:
      en: In the first word of the error. `OOM` points to memory, `MISCONF` to the disk, and `NOREPLICAS` to missing replicas or a wrong setting.
      ar: في أول كلمة من الخطأ. يشير `OOM` إلى الذاكرة، و`MISCONF` إلى القرص، و`NOREPLICAS` إلى نقص عقد replica أو إعداد خاطئ.
sources:
  - https://sre.google/sre-book/monitoring-distributed-systems/
  - https://redis.io/docs/latest/commands/info/
  - https://www.mongodb.com/docs/manual/administration/monitoring/
  - https://prometheus.io/docs/prometheus/latest/configuration/alerting_rules/
