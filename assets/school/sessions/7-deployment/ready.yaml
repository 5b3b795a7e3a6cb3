minutes: 6
lights: [nginx, apps]
title: { en: Running is not the same as ready, ar: التشغيل لا يعني الجاهزية }
text:
  en: |
    A process that has just started may still be loading, or may lack something that its new version needs. If you put it back now, visitors find that out for you. So ask it first, with a **health check**: a URL that responds with `200` when the server can work, and with `503` when it cannot.

    Ask the server at its own address. A drained server gets nothing from the load balancer, so a check through nginx is answered by one of the others and always looks good.

    ::picture ask-directly

    The example asks each of the four servers directly, and keeps four fields of each response.

    ::example health

    Check the `version` as well as the `status`, because a restart that silently kept the old code is healthy too. The field `open` counts the requests in flight, and tells you when draining is complete.

    The shop's health check does not fail when a database is down. All four servers would fail it at once, and taking them all out would also stop the pages that the cache can still serve.

    Open source nginx never calls the health check itself. It notices a dead server only when real requests to it fail, and then avoids it for `fail_timeout`, which is 10 seconds by default. The check is therefore a job for your deployment.
  ar: |
    العملية التي بدأت للتو ربما لم يكتمل تحميلها، وربما ينقصها شيء يحتاج إليه الإصدار الجديد. فإن أعدتها إلى الخدمة الآن اكتشف الزوار ذلك قبلك. لذلك اسألها أولًا عن طريق **فحص السلامة** (health check)، وهو عنوان يردّ بالحالة `200` حين يكون الخادم قادرًا على العمل، وبالحالة `503` حين لا يكون.

    اسأل الخادم على عنوانه هو. فالخادم الخارج من الخدمة لا يصله شيء من الـ load balancer، والفحص عبر nginx يردّ عليه خادم آخر فيبدو ناجحًا دائمًا.

    ::picture ask-directly

    يسأل المثال كلًا من الخوادم الأربعة مباشرة، ويعرض أربعة حقول من كل رد.

    ::example health

    افحص `version` إلى جانب `status`، لأن الخادم الذي أُعيد تشغيله وبقي على الكود القديم سليم أيضًا. أما الحقل `open` فيعدّ الطلبات الجارية، ومنه تعرف متى خلا الخادم منها.

    وفحص السلامة في المتجر لا يفشل عند توقف قاعدة بيانات. فلو فشل لفشل في الخوادم الأربعة معًا، ولأوقف إخراجُها كلها حتى الصفحات التي ما زال الـ cache يخدمها.

    والنسخة المفتوحة المصدر من nginx لا تستدعي فحص السلامة بنفسها. فهي لا تلاحظ توقف خادم إلا حين تفشل طلبات حقيقية إليه، ثم تتجنبه مدة `fail_timeout`، وهي 10 ثوانٍ افتراضيًا. فالفحص إذن من مهام إجراء النشر عندك.
mistake:
  en: Using `curl` without `-f` in a script. It then exits successfully on a `503`, and the script puts a broken server back.
  ar: استخدام `curl` في سكربت دون الخيار `-f`. فينتهي بنجاح حتى مع الحالة `503`، ويعيد السكربت خادمًا معطوبًا إلى الخدمة.
slides:
  - picture: ask-directly
    say:
      en: Before you put a server back, ask its **health check** at its own address. Through nginx, another server answers.
      ar: قبل إعادة الخادم إلى الخدمة اطلب **فحص السلامة** من عنوانه هو. فعبر nginx يجيب خادم آخر.
  - example: health
    title: { en: Check the version too, ar: افحص الإصدار أيضًا }
    say:
      en: A restart that kept the old code is healthy too. `open` counts the requests in flight.
      ar: الخادم الذي عاد بالكود القديم سليم أيضًا. ويعدّ الحقل `open` الطلبات الجارية.
notes:
  en: Show the health and version of each application server in Topology. Ask why a server that is healthy may still be slow in its first minute. Its L1 cache is empty after the restart.
  ar: اعرض في «البنية» سلامة كل خادم تطبيق وإصداره. اسأل لماذا قد يكون الخادم السليم بطيئًا في دقيقته الأولى. لأن L1 عنده فارغ بعد إعادة التشغيل.
pictures:
  ask-directly:
    caption:
      en: Only a direct check reaches the drained server.
      ar: الفحص المباشر وحده يصل إلى الخادم الخارج من الخدمة.
    sequence:
      actors: { y: { en: You, ar: أنت }, n: nginx, b: app-2, a: app-1 }
      steps:
        - { from: y, to: n, say: GET /health }
        - { from: n, to: b, say: GET /health }
        - { from: b, to: y, say: { en: 200 from the wrong server, ar: رد سليم من خادم آخر }, dashed: true, tone: warn }
        - { from: y, to: a, say: GET /health }
        - { from: a, to: y, say: '503', dashed: true, tone: bad }
examples:
  health:
    shell: |
      for server in {{app-1}} {{app-2}} {{app-3}} {{app-4}}; do
        curl -fsS http://$server/health |
          grep -oE '"(status|name|version|open)":[^,]*' | xargs
      done
    expect: ['^status:ok name:app-1 version:[\d.]+ open:\d+$', '^status:ok name:app-4']
