minutes: 6
lights: [visitor, cdn]
title: { en: How long a copy lives, ar: كم تعيش النسخة }
text:
  en: |
    A lifetime counts from the moment the origin responded, not from the arrival in each cache. The header `Age` says how many seconds are already used. A browser that receives `max-age=600` with `Age: 500` may use the copy for 100 more seconds.

    ::picture age

    If a response has both, a shared cache follows `s-maxage` and a browser follows `max-age`. So `max-age=60, s-maxage=3600` keeps a page for an hour in the CDN, which you can purge, and for only a minute in browsers, which you cannot. Four more directives control revalidation.

    | Directive | Meaning |
    | --- | --- |
    | `immutable` | Do not revalidate a fresh copy, even when the visitor reloads. |
    | `must-revalidate` | Never use a stale copy without asking. |
    | `stale-while-revalidate=30` | Use a stale copy for 30 more seconds while a new one is fetched. |
    | `stale-if-error=600` | Use a stale copy for 600 more seconds if the origin fails. |

    In the example, a catalogue is fresh for one second. After it has expired, the stand-in for the origin closes the connection without a response.

    ::example stale-if-error

    The visitor still gets the catalogue, marked `STALE`. One directive has turned an outage into slightly old data. The directive also covers an origin that responds with `503`, although nginx needs `proxy_cache_use_stale http_503` for that case.
  ar: |
    تُحسب مدة الصلاحية من لحظة رد المصدر، لا من لحظة الوصول إلى كل cache. وتذكر الترويسة `Age` كم ثانية مضت منها. فالمتصفح الذي يتلقى `max-age=600` مع `Age: 500` يستخدم النسخة 100 ثانية أخرى.

    ::picture age

    إذا اجتمعت المدتان في رد اتبع الـ cache المشترك `s-maxage`، واتبع المتصفح `max-age`. فالقاعدة `max-age=60, s-maxage=3600` تبقي الصفحة ساعة في شبكة CDN التي تستطيع تفريغها، ودقيقة فقط في المتصفحات التي لا تستطيع تفريغها. وهناك أربعة توجيهات أخرى تتحكم في إعادة التحقق.

    | التوجيه | معناه |
    | --- | --- |
    | `immutable` | لا تتحقق من نسخة صالحة، ولو حدّث الزائر الصفحة. |
    | `must-revalidate` | لا تستخدم نسخة منتهية دون سؤال. |
    | `stale-while-revalidate=30` | استخدم النسخة المنتهية 30 ثانية أخرى ريثما تُجلب الجديدة. |
    | `stale-if-error=600` | استخدم النسخة المنتهية 600 ثانية أخرى إذا فشل المصدر. |

    في المثال قائمة منتجات صالحة ثانية واحدة. وبعد انتهاء مدتها يغلق بديل المصدر الاتصال دون رد.

    ::example stale-if-error

    ما زال الزائر يتلقى القائمة، وعليها العلامة `STALE`. فبتوجيه واحد صار الانقطاع مجرد بيانات قديمة قليلًا. ويشمل التوجيه أيضًا المصدر الذي يردّ بالحالة `503`، غير أن nginx يحتاج في هذه الحالة إلى `proxy_cache_use_stale http_503`.
mistake:
  en: Assuming that a response without a rule is not cached. A cache may then estimate a lifetime, usually from `Last-Modified`. Give every response a rule.
  ar: افتراض أن الرد الذي بلا قاعدة لا يُحفظ. يجوز للـ cache عندئذ أن يقدّر له مدة، ويعتمد عادة على `Last-Modified`. أعطِ كل رد قاعدة.
slides:
  - picture: age
    say:
      en: A lifetime counts from the origin's response. The header `Age` says how many seconds are already used.
      ar: تُحسب مدة الصلاحية من لحظة رد المصدر. وتذكر الترويسة `Age` كم ثانية مضت منها.
  - example: stale-if-error
    title: { en: Old data instead of an outage, ar: بيانات قديمة بدل الانقطاع }
    say:
      en: With `stale-if-error`, the edge sends its expired copy when the origin fails.
      ar: مع `stale-if-error` يرسل خادم edge نسخته المنتهية إذا تعطّل المصدر.
notes:
  en: Ask for which responses stale data is better than an error. It is for the catalogue and help pages, but not for stock at checkout or an account balance.
  ar: اسأل في أي الردود تكون البيانات القديمة خيرًا من الخطأ. هي كذلك في قائمة المنتجات وصفحات المساعدة، وليست كذلك في المخزون عند الدفع أو في رصيد الحساب.
pictures:
  age:
    caption:
      en: The edge and the browser share one lifetime.
      ar: يتقاسم خادم edge والمتصفح مدة صلاحية واحدة.
    bars:
      - { label: max-age, parts: [{ size: 600, say: 600 s }] }
      - { label: edge, parts: [{ size: 500, say: 'Age: 500', tone: muted }, { size: 100 }] }
      - { label: { en: Browser, ar: المتصفح }, parts: [{ size: 500 }, { size: 100, say: 100 s, tone: good }] }
examples:
  stale-if-error:
    slow: true
    nginx: |
      proxy_cache_path cache keys_zone=edge:1m;
      server {
        listen {{listen}};
        location /origin/ {
          if ($http_x_origin = down) { return 444; }
          add_header Cache-Control "max-age=1, stale-if-error=600";
          return 200 "the catalogue\n";
        }
        location / {
          proxy_pass http://{{listen}}/origin/;
          proxy_cache edge;
          add_header X-Cache-Status $upstream_cache_status;
        }
      }
    then: |
      curl -si http://{{listen}}/catalogue | grep -E 'HTTP|X-Cache|catalogue'
      sleep 3
      curl -si -H 'X-Origin: down' http://{{listen}}/catalogue |
        grep -E 'HTTP|X-Cache|catalogue'
    expect: ['MISS', '200 OK\s+X-Cache-Status: STALE\s+the catalogue']
