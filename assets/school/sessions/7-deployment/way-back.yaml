minutes: 7
lights: [visitor, apps]
title: { en: Canary and rollback, ar: خادم canary والتراجع }
text:
  en: |
    A health check catches a version that cannot start, but not one that computes wrong prices or fails at checkout. Only real traffic reveals those. So pause after the first server, and compare its errors and p95 with those of the others. A server that tries a new version for everybody else is called a **canary**.

    With `weight`, nginx can give the canary a smaller share. In the example, a completely broken version gets one request in ten.

    ::example canary

    Only 2 of 20 requests fail, instead of all of them. The same effect hides smaller faults: if this canary failed 5 % of its requests, the shop as a whole would show 0.5 %. Always look at the canary's own metrics.

    ::picture diluted

    Decide before the deployment at which figure you will stop, for example at more than 1 % errors on the canary. A **rollback** is then the same rolling deployment with the previous version, so keep that version ready to start.

    A rollback restores the code, but not the data. Whatever the bad version wrote or deleted stays that way. Take a backup before every release that changes data.
  ar: |
    يكشف فحص السلامة الإصدار الذي لا يستطيع أن يبدأ، ولا يكشف إصدارًا يخطئ في حساب الأسعار أو يفشل عند الدفع. فهذا لا تُظهره إلا الحركة الحقيقية. لذلك توقف بعد الخادم الأول، وقارن أخطاءه وp95 عنده ببقية الخوادم. ويسمّى الخادم الذي يجرّب الإصدار الجديد قبل غيره **canary**.

    وبالمعامل `weight` يعطي nginx هذا الخادم حصة أصغر. في المثال يتلقى إصدار معطوب تمامًا طلبًا واحدًا من كل عشرة.

    ::example canary

    فشل طلبان فقط من عشرين بدل أن تفشل كلها. لكن الأثر نفسه يخفي الأعطال الأصغر: فلو فشل 5 % من طلبات هذا الخادم لما ظهر في المتجر كله إلا 0.5 %. انظر دائمًا إلى مقاييس خادم canary نفسه.

    ::picture diluted

    قرّر قبل النشر عند أي رقم تتوقف، كأن تتجاوز الأخطاء في خادم canary نسبة 1 %. و**التراجع** (rollback) بعد ذلك هو النشر المتدرّج نفسه بالإصدار السابق، فأبقِ ذلك الإصدار جاهزًا للتشغيل.

    والتراجع يعيد الكود ولا يعيد البيانات، فما كتبه الإصدار المعيب أو حذفه يبقى كما هو. خذ نسخة احتياطية قبل كل إصدار يغيّر البيانات.
mistake:
  en: Debugging the new version while it serves visitors. Roll back first, and then study the fault without time pressure.
  ar: البحث عن خطأ الإصدار الجديد وهو يخدم الزوار. تراجع أولًا، ثم ادرس العطل دون ضغط الوقت.
slides:
  - example: canary
    say:
      en: Only real traffic reveals some faults. A **canary** tries the new version on a small share of the requests.
      ar: بعض الأعطال لا تكشفه إلا الطلبات الحقيقية. يجرّب خادم **canary** الإصدار الجديد على حصة صغيرة منها.
  - picture: diluted
    title: { en: Watch the canary's own metrics, ar: راقب مقاييس خادم canary نفسه }
    say:
      en: Decide beforehand at which figure you stop. A **rollback** restores the code, but not the data.
      ar: قرّر مسبقًا عند أي رقم تتوقف. و**التراجع** يعيد الكود، ولا يعيد البيانات.
notes:
  en: If there is time after the exercise, deploy version 2.0.0, which is broken, and let the class watch Marsad roll back the first server. Ask how many visitors saw it. None, because it never passed the health check.
  ar: إن بقي وقت بعد التمرين فانشر الإصدار 2.0.0 المعطوب، ودع المتدربين يشاهدون مرصد يتراجع في الخادم الأول. اسأل كم زائرًا رآه. لا أحد، لأنه لم يجتز فحص السلامة.
pictures:
  diluted:
    caption:
      en: The overall error rate stays below the threshold while the canary is far above it.
      ar: تبقى نسبة الأخطاء الإجمالية دون الحد، وخادم canary فوقه بكثير.
    bars:
      - { label: canary, parts: [{ size: 50, say: 5 %, tone: bad }] }
      - { label: { en: Threshold, ar: الحد }, parts: [{ size: 10, say: 1 %, tone: muted }] }
      - { label: { en: Whole shop, ar: المتجر كله }, parts: [{ size: 5, say: 0.5 %, tone: good }] }
examples:
  canary:
    nginx: |
      upstream shop {
        server {{app-1}} weight=9;
        server {{listen}} weight=1;   # the canary
      }
      server {
        listen {{listen}};
        location / { proxy_pass http://shop; }
      }
      # The stand-in for a broken version.
      server { listen {{listen}}; server_name shop; return 500; }
    then: |
      for i in $(seq 20); do
        curl -s -o /dev/null -w 'requests with status %{http_code}\n' \
          http://{{listen}}/index.html
      done | sort | uniq -c
    expect: ['18 requests with status 200', ' 2 requests with status 500']
