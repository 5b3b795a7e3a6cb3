chapter: edge
order: 5
screens: ['edge?tab=images']
title:
  en: Optimise images for the web
  ar: تصغير الصور للويب
when:
  en: Before photographs go on your site, or when a page is slow because of a large image. Your originals stay as they are.
  ar: قبل نشر الصور في موقعك، أو حين تبطئ صورة كبيرة الصفحة. تبقى صورك الأصلية كما هي.
steps:
  - en: Open **Readiness**, **Web site**, and choose **Images**. Drop the originals on the page, or press **Choose images…**.
    ar: افتح **الجاهزية** ثم **الموقع**، واختر **الصور**. أفلت الصور الأصلية في الصفحة، أو اضغط **اختيار صور…**.
    go: '#/edge?tab=images'
  - en: Read both reports. The first compares the results with the originals. The second shows what the format alone saves.
    ar: اقرأ التقريرين. يقارن الأول بالأصول، ويبيّن الثاني ما توفّره الصيغة وحدها.
  - en: Enter the **Address of the folder on your site**, download the files, and put them into that folder.
    ar: أدخل **عنوان المجلد في موقعك**، ثم نزّل الملفات وضعها في ذلك المجلد.
  - en: Press **Copy all markup**, paste it into your pages, and fill in each `alt`.
    ar: اضغط **نسخ كل الوسوم** والصقها في صفحاتك، ثم اكتب `alt` لكل صورة.
commands:
  - run: marsad images <folder> --out <results> --base /images/
    en: Does the same for a folder of any size. After an interruption, the same command resumes where it stopped.
    ar: يفعل الشيء نفسه لمجلد بأي حجم. بعد الانقطاع يتابع الأمر نفسه من حيث توقف.
trouble:
  - en: The markup offers no AVIF. At quality 80, an AVIF file is often larger than the JPEG, and Marsad then omits it.
    ar: لا تتضمن الوسوم صيغة AVIF. بجودة 80 يكون ملف AVIF غالبًا أكبر من JPEG، فيتركه مرصد.
  - en: An image is skipped. Its row says why, for example that it is animated or damaged.
    ar: لم تُحوَّل إحدى الصور. يذكر صفّها السبب، كأن تكون متحركة أو تالفة.
more: [docs/web/images.md]
keywords: [image optimizer, WebP, AVIF]
