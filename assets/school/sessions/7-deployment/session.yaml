session: 7
day: 3
minutes: 120
shape: platform
timing: { warmUp: 5, review: 10, breaks: 5 }
title: { en: Deployment without downtime, ar: النشر دون توقف }
goal:
  en: You can bring a new version onto all application servers under load without a failed request, and roll it back if it is bad.
  ar: تستطيع أن تنشر إصدارًا جديدًا على كل خوادم التطبيق تحت الحمل دون أن يفشل طلب واحد، وأن تتراجع عنه إن كان معيبًا.
sections: [rolling, retries, drain, graceful, ready, script, two-versions, way-back, data-servers-in-turn, settings]
study: []
review:
  - ask: { en: What are the steps for each server?, ar: ما الخطوات لكل خادم؟ }
    answer:
      en: Drain it, wait for its requests to finish, restart it with the new version, check its health and version, and put it back.
      ar: أخرجه من الخدمة، وانتظر انتهاء طلباته، وأعد تشغيله بالإصدار الجديد، وافحص سلامته وإصداره، ثم أعده إلى الخدمة.
  - ask: { en: Why does nginx not retry every failed request?, ar: لماذا لا يعيد nginx كل طلب فشل؟ }
    answer:
      en: The first server may already have done the work. Repeating a `POST` could place an order twice.
      ar: لأن الخادم الأول ربما أنجز العمل، فتؤدي إعادة طلب `POST` إلى تسجيل الشراء مرتين.
  - ask: { en: The first new server shows errors. What do you do?, ar: ظهرت أخطاء في أول خادم جديد. ماذا تفعل؟ }
    answer:
      en: Stop the deployment, drain that server, and deploy the previous version to it. Look for the cause afterwards.
      ar: أوقف النشر، وأخرج ذلك الخادم من الخدمة، وأعد إليه الإصدار السابق. وابحث عن السبب بعد ذلك.
  - ask:
      en: Why does renaming a field take three releases?
      ar: لماذا يحتاج تغيير اسم حقل إلى ثلاثة إصدارات؟
    answer:
      en: Two versions run at the same time during each deployment, and each must understand what the other writes.
      ar: لأن إصدارين يعملان معًا أثناء كل نشر، ويجب أن يفهم كل منهما ما يكتبه الآخر.
sources:
  - https://nginx.org/en/docs/http/ngx_http_upstream_module.html
  - https://nginx.org/en/docs/http/ngx_http_proxy_module.html#proxy_next_upstream
  - https://nginx.org/en/docs/control.html
  - https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/
