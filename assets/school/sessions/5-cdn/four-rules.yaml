minutes: 6
lights: [nginx]
title: { en: Four rules for a shop, ar: أربع قواعد للمتجر }
text:
  en: |
    To choose a lifetime, ask how long a visitor may see the old version after you change it. For a shop, that question leads to four rules.

    | Responses | Rule | Reason |
    | --- | --- | --- |
    | Scripts and styles in `/assets/` | A year: `max-age=31536000` | A new version gets a new name. |
    | Images in `/images/` | 30 days: `max-age=2592000` | They rarely change, and an old one does little harm. |
    | Pages that end in `.html` | At most an hour: `max-age=3600` | They name the current scripts. |
    | The API in `/api/` | `no-cache` | Prices and stock change at any time. |

    Personal responses of the API need `private` or `no-store` as well, and the application should send that itself. The example reads the four rules from the lab's nginx.

    ::example four-headers

    A year is safe only because the build tool puts a hash of the content into the file name, as in `app.3f9a1c.js`. A release never changes such a file. It adds a new one, and changes the page to link to it. The lifetime of the page therefore decides how soon visitors get a release. The lab's `shop.css` has no hash because it never changes.

    ::picture new-name
  ar: |
    لاختيار مدة الصلاحية اسأل: كم يجوز أن يرى الزائر النسخة القديمة بعد أن أغيّرها؟ ويقود هذا السؤال في المتجر إلى أربع قواعد.

    | الردود | القاعدة | السبب |
    | --- | --- | --- |
    | السكربتات والأنماط في `/assets/` | سنة: `max-age=31536000` | للإصدار الجديد اسم جديد. |
    | الصور في `/images/` | 30 يومًا: `max-age=2592000` | نادرًا ما تتغير، وضرر القديمة قليل. |
    | الصفحات المنتهية بـ `.html` | ساعة على الأكثر: `max-age=3600` | فيها أسماء السكربتات الحالية. |
    | الـ API في `/api/` | `no-cache` | الأسعار والمخزون تتغير في أي وقت. |

    وتحتاج ردود الـ API الشخصية فوق ذلك إلى `private` أو `no-store`، وينبغي أن يرسله التطبيق بنفسه. يقرأ المثال القواعد الأربع من nginx في المختبر.

    ::example four-headers

    مدة السنة آمنة لسبب واحد، هو أن أداة البناء تضع بصمة المحتوى (hash) في اسم الملف، كما في `app.3f9a1c.js`. فالإصدار لا يغيّر هذا الملف أبدًا، بل يضيف ملفًا جديدًا ويعدّل الصفحة لتشير إليه. ولذلك فمدة صلاحية الصفحة هي التي تحدد متى يصل الإصدار إلى الزوار. أما `shop.css` في المختبر فبلا بصمة لأنه لا يتغير.

    ::picture new-name
mistake:
  en: Deleting the old assets during a release. Cached pages ask for them for up to another hour, and break when they are gone.
  ar: حذف الملفات القديمة عند نشر إصدار. فالصفحات المحفوظة تظل تطلبها مدة تصل إلى ساعة، وتتعطل إن لم تجدها.
slides:
  - boxes:
      rows:
        - a: { say: { en: "Scripts and styles\na year", ar: "السكربتات والأنماط\nسنة" }, tone: good }
          b: { say: { en: "Images\n30 days", ar: "الصور\n30 يومًا" }, tone: good }
        - c: { say: { en: "Pages\nat most an hour", ar: "الصفحات\nساعة على الأكثر" }, tone: warn }
          d: { en: "The API\nno-cache", ar: "واجهة API\nno-cache" }
    say:
      en: To choose a lifetime, ask how long a visitor may see the old version after you change it.
      ar: 'لاختيار مدة الصلاحية اسأل: كم يجوز أن يرى الزائر النسخة القديمة بعد تغييرها؟'
  - example: four-headers
    title: { en: Read the rules from the lab, ar: اقرأ القواعد من المختبر }
    say:
      en: Each kind of URL has its own `Cache-Control`. Personal responses also need `private` or `no-store`.
      ar: لكل نوع من العناوين قيمة `Cache-Control` خاصة. وتحتاج الردود الشخصية أيضًا إلى `private` أو `no-store`.
  - picture: new-name
    title: { en: A new version gets a new name, ar: لكل إصدار اسم جديد }
    say:
      en: A year is safe only because the file's name holds a hash of its content.
      ar: مدة السنة آمنة فقط لأن في اسم الملف بصمة محتواه.
notes:
  en: Ask how long after a release the last visitor gets the new script. Up to an hour, the lifetime of the page, and not a year. If the headers differ from the table, somebody has edited the cache rules in the Shop tab.
  ar: اسأل متى يصل السكربت الجديد إلى آخر زائر بعد الإصدار. خلال ساعة، وهي مدة الصفحة، وليس بعد سنة. وإن خالفت الترويسات الجدول فقد عدّل أحدهم قواعد الـ cache في تبويب «المتجر».
pictures:
  new-name:
    caption:
      en: Each release of the page links to its own script, and both scripts stay available.
      ar: كل إصدار من الصفحة يشير إلى سكربته، ويبقى السكربتان متاحين.
    boxes:
      rows:
        - a: { say: { en: Cached old page, ar: صفحة قديمة محفوظة }, tone: muted }
          b: { say: { en: New page, ar: الصفحة الجديدة }, tone: good }
        - { c: app.3f9a1c.js, d: app.b72e04.js }
      arrows: [{ from: a, to: c }, { from: b, to: d }]
examples:
  four-headers:
    shell: |
      for path in assets/shop.css images/logo.svg index.html api/products/product-00001
      do
        echo "/$path"
        curl -sI http://{{nginx}}/$path | grep -i cache-control
      done
    expect: ['max-age=31536000', 'max-age=2592000', 'max-age=3600', 'no-cache']
