minutes: 8
lights: [apps]
title: { en: The same ideas in Prometheus, ar: الأفكار نفسها في Prometheus }
text:
  en: |
    Many teams monitor with **Prometheus**. It regularly fetches metrics over HTTP from applications and from **exporters**, which are small programs that translate for servers such as Redis. It evaluates the alert rules, Alertmanager delivers the notifications, and Grafana draws the dashboards.

    ::picture stack

    This file expresses today's rules in its query language, PromQL.

    ::example rules

    - A counter starts at 0 after every restart. `rate()` turns it into a value per second and allows for restarts, so chart the rate and never the counter.
    - A **label**, such as `status`, divides a metric. Each value creates a separate **time series** that costs memory, so labels must have few values.
    - A **histogram** counts responses in buckets by their duration. Unlike percentiles, the buckets of several servers can be added up. The second rule adds them first and takes the p95 afterwards.
    - `for` is the duration for which the condition must hold. Its counterpart `keep_firing_for` keeps an alert open for a while after the condition ends.
    - A series that has disappeared has no value, so no comparison with it is ever true. The third rule uses `absent()` to catch that.

    You need not start from nothing. `marsad monitoring <folder>` writes a Prometheus configuration, alert rules and dashboards for your connections.
  ar: |
    تعتمد فرق كثيرة على **Prometheus** في المراقبة. وهو يجلب المقاييس دوريًا عبر HTTP من التطبيقات ومن برامج **exporter**، وهي برامج صغيرة تترجم له مقاييس خوادم مثل Redis. ثم يقيّم قواعد التنبيه، ويتولى Alertmanager إيصال الإشعارات، وGrafana رسم اللوحات.

    ::picture stack

    يعبّر الملف التالي عن قواعد اليوم بلغة استعلاماته PromQL.

    ::example rules

    - يبدأ العدّاد من الصفر بعد كل إعادة تشغيل. وتحوّله الدالة `rate()` إلى قيمة في الثانية مع مراعاة إعادة التشغيل، فارسم المعدل لا العدّاد.
    - **الوسم** (label)، مثل `status`، يقسم المقياس. وكل قيمة له تنشئ **سلسلة زمنية** مستقلة تستهلك ذاكرة، فيجب أن تكون قيمه قليلة.
    - الـ **histogram** يعدّ الردود في فئات حسب مدتها. وفئات عدة خوادم يمكن جمعها، بخلاف المئينات. فالقاعدة الثانية تجمعها أولًا ثم تحسب p95.
    - يحدد `for` المدة التي يجب أن يستمر فيها الشرط. ويقابله `keep_firing_for` الذي يبقي التنبيه مفتوحًا مدة بعد زوال الشرط.
    - السلسلة التي اختفت ليست لها قيمة، فلا تصح أي مقارنة بها. وتكشف القاعدة الثالثة ذلك بالدالة `absent()`.

    ولا يلزمك أن تبدأ من الصفر، فالأمر `marsad monitoring <folder>` يكتب إعدادات Prometheus وقواعد التنبيه واللوحات لملفات الاتصال عندك.
mistake:
  en: Using a label such as `user_id` or the full URL. Every user then creates new time series, until Prometheus runs out of memory.
  ar: استخدام وسم مثل `user_id` أو العنوان الكامل. فينشئ كل مستخدم سلاسل زمنية جديدة حتى تنفد ذاكرة Prometheus.
slides:
  - picture: stack
    say:
      en: '**Prometheus** fetches metrics from applications and **exporters**, and evaluates the rules. Alertmanager notifies, and Grafana draws.'
      ar: يجلب **Prometheus** المقاييس من التطبيقات ومن برامج **exporter**، ويقيّم القواعد. ويرسل Alertmanager الإشعارات، وترسم Grafana المخططات.
  - example: rules
    title: { en: Today's rules in PromQL, ar: قواعد اليوم بلغة PromQL }
    say:
      en: '`rate()` turns a counter into a value per second, `for` is the duration, and `absent()` catches a series that has disappeared.'
      ar: تحوّل `rate()` العدّاد إلى قيمة في الثانية، و`for` هي المدة، وتكشف `absent()` السلسلة التي اختفت.
notes:
  en: Let the class find the metric, the threshold, the duration and the urgency in the first rule. Ask what the first two rules do when all application servers are down. They stay silent, and only the third fires. Stop the load before the exercises.
  ar: دع المتدربين يجدون في القاعدة الأولى المقياس والحد والمدة ودرجة الاستعجال. اسأل ماذا تفعل القاعدتان الأوليان إذا توقفت كل خوادم التطبيق. تصمتان، ولا تنطلق إلا الثالثة. أوقف الحمل قبل التمارين.
pictures:
  stack:
    caption:
      en: Metrics flow into Prometheus, and from there to notifications and charts.
      ar: تصل المقاييس إلى Prometheus، ومنه إلى الإشعارات والمخططات.
    boxes:
      rows:
        - { a: { en: Applications, ar: التطبيقات }, b: exporter }
        - { p: Prometheus }
        - { m: Alertmanager, g: Grafana }
      arrows: [{ from: a, to: p }, { from: b, to: p }, { from: p, to: m }, { from: p, to: g }]
examples:
  rules:
    name: shop.rules.yml
    file: |
      groups:
        - name: shop
          rules:
            - alert: ShopErrors
              expr: |
                sum(rate(http_requests_total{status=~"5.."}[5m]))
                  / sum(rate(http_requests_total[5m])) > 0.01
              for: 3m
              labels: { severity: page }
            - alert: ShopSlow
              expr: |
                histogram_quantile(0.95,
                  sum by (le) (rate(http_request_duration_seconds_bucket[5m]))) > 0.1
              for: 10m
              labels: { severity: notify }
            - alert: ShopMetricsMissing
              expr: absent(http_requests_total)
              for: 3m
              labels: { severity: page }
    unchecked: Prometheus is not part of the class lab. test/integration/school/examples.full.test.ts gives the file to promtool.
