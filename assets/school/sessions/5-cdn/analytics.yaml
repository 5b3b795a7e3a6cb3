minutes: 5
lights: [cdn, nginx]
title: { en: Checking that the CDN works, ar: التحقق من عمل شبكة CDN }
text:
  en: |
    A broken cache rule causes no errors. The site only gets slower and the origin busier, so you have to measure. Cloudflare reports what it did with each request in the header `CF-Cache-Status`, and sums it up in its analytics.

    | Status | Meaning |
    | --- | --- |
    | `HIT` | The edge sent its copy. |
    | `MISS` or `EXPIRED` | It had no fresh copy, and asked the origin. |
    | `BYPASS` | The URL is eligible, but the response forbade caching, for example with `private`. |
    | `DYNAMIC` | No rule makes this URL eligible for caching. |

    The lab's nginx sends a similar header, `X-Cache-Status`. The example requests an image and a product five times each, and counts the results.

    ::example count-statuses

    The image is a hit, except perhaps the first time. The product is always `DYNAMIC`, as our API rule intends. So judge the hit rate by kind of URL: a busy API lowers the overall figure although nothing is wrong.

    ::picture origin-load

    Watch the hit rate, the origin's share of `5xx` errors, and the requests that the WAF blocked. After each change of rules, open **Edge** in Marsad and press **Check the headers**.
  ar: |
    قاعدة الـ cache المعطوبة لا تسبب أخطاء، وكل ما يحدث أن الموقع يبطؤ والمصدر يزداد انشغالًا، فلا بد من القياس. تذكر Cloudflare ما فعلته بكل طلب في الترويسة `CF-Cache-Status`، وتلخّصه في تحليلاتها.

    | الحالة | معناها |
    | --- | --- |
    | `HIT` | أرسل خادم edge نسخته. |
    | `MISS` أو `EXPIRED` | لم تكن عنده نسخة صالحة فسأل المصدر. |
    | `BYPASS` | العنوان مؤهل للحفظ، لكن الرد منع حفظه، بالتوجيه `private` مثلًا. |
    | `DYNAMIC` | لا توجد قاعدة تؤهل هذا العنوان للحفظ. |

    ويرسل nginx في المختبر ترويسة مشابهة هي `X-Cache-Status`. يطلب المثال صورة ومنتجًا خمس مرات لكل منهما، ثم يعدّ النتائج.

    ::example count-statuses

    نتيجة الصورة hit، إلا في المرة الأولى أحيانًا. ونتيجة المنتج `DYNAMIC` دائمًا، وهذا ما تقصده قاعدة الـ API. لذلك احكم على نسبة hit rate حسب نوع العنوان، فكثرة طلبات الـ API تخفض الرقم الإجمالي دون أن يكون هناك خلل.

    ::picture origin-load

    راقب نسبة hit rate، ونسبة أخطاء `5xx` من المصدر، والطلبات التي حظرها الـ WAF. وبعد كل تغيير في القواعد افتح **الحافة** في مرصد واضغط **فحص الترويسات**.
mistake:
  en: Testing with a single request. The first request to an edge is a miss even under a perfect rule, so always ask twice.
  ar: الاختبار بطلب واحد. أول طلب يصل إلى خادم edge نتيجته miss ولو كانت القاعدة سليمة، فاطلب مرتين دائمًا.
slides:
  - example: count-statuses
    say:
      en: A broken cache rule causes no errors, so measure. Judge the hit rate for each kind of URL.
      ar: قاعدة الـ cache المعطلة لا تسبب أخطاء، فلا بد من القياس. واحكم على نسبة hit rate لكل نوع من العناوين.
  - picture: origin-load
    title: { en: The origin feels the misses, ar: المصدر يتحمل كل miss }
    say:
      en: Watch the hit rate, the origin's `5xx` errors, and what the WAF blocked.
      ar: راقب نسبة hit rate، وأخطاء `5xx` في المصدر، وما حجبه WAF.
notes:
  en: Ask what a fall in the hit rate from 95 % to 90 % means for the origin. Its load doubles, from 5 to 10 of every 100 requests. Then start the exercise.
  ar: اسأل ماذا يعني للمصدر انخفاض نسبة hit rate من 95 إلى 90 في المئة. يتضاعف حمله من 5 طلبات إلى 10 من كل مئة. ثم ابدأ التمرين.
pictures:
  origin-load:
    caption:
      en: Five points less hit rate double the requests that reach the origin.
      ar: انخفاض نسبة hit rate خمس نقاط يضاعف الطلبات التي تصل إلى المصدر.
    bars:
      - label: { en: Before, ar: قبل }
        parts: [{ size: 95, say: 95 HIT, tone: good }, { size: 5, say: 5 MISS, tone: warn }]
      - label: { en: After, ar: بعد }
        parts: [{ size: 90, say: 90 HIT, tone: good }, { size: 10, say: 10 MISS, tone: bad }]
examples:
  count-statuses:
    shell: |
      for path in images/logo.svg api/products/product-00001; do
        echo "/$path"
        for i in 1 2 3 4 5; do
          curl -sI http://{{nginx}}/$path | grep -i x-cache-status
        done | sort | uniq -c
      done
    expect: ['[45] X-Cache-Status: HIT', '5 X-Cache-Status: DYNAMIC']
